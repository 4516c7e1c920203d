// Numbers of one column, as reports/page/payload.cpp wrote them: LEB128, up to 53 bits.
export class NumberReader {
  private at = 0;
  constructor(private readonly bytes: Uint8Array) {}

  next(): number {
    let byte = this.bytes[this.at++]!;
    if (byte < 128) return byte;
    let value = byte & 127;
    let scale = 128;
    do {
      byte = this.bytes[this.at++]!;
      value += (byte & 127) * scale; // no shifts: they are of 32 bits
      scale *= 128;
    } while (byte >= 128);
    return value;
  }

  signed(): number {
    return fromZigzag(this.next());
  }
}

export function fromZigzag(value: number): number {
  return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
}

const enum Told {
  nil,
  step,
  text,
  pair,
}

// Inputs or outputs: nothing, a whole number, two of them, or a text.
export class Values {
  readonly told: Uint8Array;
  readonly first: Float64Array;
  private second: Float64Array | null = null;

  constructor(count: number) {
    this.told = new Uint8Array(count);
    this.first = new Float64Array(count);
  }

  read(i: number, numbers: NumberReader, last: number[], key: number): void {
    const code = numbers.next();
    const told = code % 4;
    const rest = (code - told) / 4;
    this.told[i] = told;
    if (told === Told.text) this.first[i] = rest;
    if (told !== Told.step && told !== Told.pair) return;
    this.first[i] = last[key] = (last[key] ?? 0) + fromZigzag(rest);
    if (told === Told.step) return;
    this.second ??= new Float64Array(this.told.length);
    this.second[i] = last[key] = last[key]! + numbers.signed();
  }

  isNil(i: number): boolean {
    return this.told[i] === Told.nil;
  }

  pair(i: number): [string, string] | null {
    return this.told[i] === Told.pair ? [String(this.first[i]), String(this.second![i])] : null;
  }

  words(i: number, texts: string[]): string {
    switch (this.told[i]) {
      case Told.nil:
        return "nil";
      case Told.text:
        return texts[this.first[i]!] ?? "?";
      case Told.pair:
        return `[${this.first[i]},${this.second![i]}]`;
      default:
        return String(this.first[i]);
    }
  }
}
