# frozen_string_literal: true

# A node of a distributed system that faultrig runs, simulates and replays.
#
#   Faultrig.run do |node|
#     data = {}
#     node.on("read") { |request| node.reply(request, type: "read_ok", value: data[request["body"]["key"]]) }
#   end
#
# `run` calls the block whenever the node starts, many times while the program runs. Keep values in the
# block or on the disk, never in a global variable. Handlers must not look at real clocks, draw other
# random numbers than `node.random`, or start threads.
require "json"

module Faultrig
  # Something on its way to the disk.
  class Write
    attr_reader :callbacks

    def initialize
      @callbacks = []
    end

    # Calls the block once the write is safe: only then may anybody be promised anything.
    def then(&callback)
      @callbacks << callback
      self
    end
  end

  # The files of this node, which survive it. Records are any JSON values.
  class Disk
    def initialize(node, files)
      @node = node
      @files = files
      @writes = {}
      @last = 0
    end

    # The records as they were when the node started; one that a crash cut off is left out.
    def read(file)
      @files.fetch(file, "").split("\n").filter_map do |line|
        JSON.parse(line)
      rescue JSON::ParserError
        nil # an empty line, or the torn end of a write that nobody was promised
      end.map(&:first)
    end

    # The line break comes first, so that a torn record never runs into the next one; in brackets no
    # beginning of a record is a record.
    def append(file, record) = write("append", file, "\n#{JSON.generate([record])}")

    # The whole file at once: after a crash it is the old or the new one.
    def replace(file, records) = write("replace", file, records.map { |record| JSON.generate([record]) }.join("\n"))

    def finish(id) = @writes.delete(id).callbacks.each(&:call)

    private

    def write(kind, file, text)
      @last += 1
      @node.say(kind => file, "text" => text, "id" => @last)
      @writes[@last] = Write.new
    end
  end

  # What the block of `run` is handed. Messages are {"src" => "c1", "dest" => "n1", "body" => {"type" => "read"}}.
  class Node
    attr_reader :id, :ids, :bugs, :options, :workload, :random, :disk, :now, :wall_time, :said

    def initialize(given)
      body = given["body"]
      told = body["stepped"]
      @id = body["node_id"]
      @ids = body["node_ids"] # all nodes, this one included
      @bugs = told["bugs"] # planted bugs that are switched on
      @options = told["options"] # of the manifest
      @workload = told["workload"]
      @random = Random.new(told["seed"])
      @disk = Disk.new(self, told["disk"])
      @said = []
      @handlers = {}
      @replies = {}
      @timers = []
      @last_message = given["now"] # answers to an earlier life find nobody
      look_at_clocks(given)
    end

    # Handles messages of this type, of clients and of other nodes.
    def on(type, &handler)
      @handlers[type] = handler
    end

    # Messages may be lost, late, doubled or out of order.
    def send_to(dest, body) = say("src" => @id, "dest" => dest, "body" => body)

    # Sends a request; the block gets its answer, if one ever comes.
    def ask(dest, body, &on_reply)
      @last_message += 1
      @replies[@last_message] = on_reply
      send_to(dest, body.merge("msg_id" => @last_message))
    end

    def reply(request, body) = send_to(request["src"], body.merge("in_reply_to" => request["body"]["msg_id"]))

    # Calls the block once, so much later; returns a number for `cancel`.
    def timer(seconds, &callback)
      free = @timers.index(nil) || @timers.size
      @timers[free] = callback
      say("timer" => free, "after" => (seconds * 1e9).round)
      free
    end

    def cancel(timer)
      @timers[timer] = nil
      say("cancel" => timer)
    end

    # A line of the node's trace, which reports show.
    def log(event, **fields) = say("event" => event, "fields" => fields)

    def say(effect)
      @said << JSON.generate(effect)
    end

    def take(given)
      look_at_clocks(given)
      if given.key?("body")
        hear(given)
      elsif given.key?("timer")
        callback = @timers[given["timer"]]
        @timers[given["timer"]] = nil
        callback&.call
      else
        @disk.finish(given["written"])
      end
    end

    private

    # Seconds; only `now` measures lengths of time.
    def look_at_clocks(given)
      @now = given["now"] / 1e9
      @wall_time = given["wall"] / 1e9
    end

    def hear(message)
      body = message["body"]
      handler = @replies.delete(body["in_reply_to"]) || @handlers[body["type"]]
      if handler
        handler.call(message)
      elsif !body.key?("in_reply_to")
        reply(message, "type" => "error", "code" => 10, "text" => "no #{body['type']} here")
      end
    end
  end

  # Serves as a node until standard input ends.
  def self.run
    [$stdin, $stdout].each { |stream| stream.set_encoding(Encoding::UTF_8) }
    node = nil
    $stdin.each_line do |line|
      given = JSON.parse(line)
      if given.dig("body", "type") == "init"
        unless given["body"].key?("stepped")
          abort "start this program with: faultrig run ./target.toml --backend sim"
        end
        node = Node.new(given)
        node.reply(given, "type" => "init_ok", "stepped" => true)
        yield node
      else
        node.take(given)
      end
      node.say("done" => given["step"])
      $stdout.write(node.said.join("\n"), "\n")
      $stdout.flush
      node.said.clear
    end
  end
end
