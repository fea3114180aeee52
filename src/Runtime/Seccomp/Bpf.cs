using System.Collections.Immutable;

namespace Orchestrator.Runtime.Seccomp;

/// <summary>
/// Classic BPF for seccomp: struct sock_filter { u16 code; u8 jt; u8 jf; u32 k } over struct seccomp_data. Jumps only lead forward, so a
/// program is written from its end to its beginning. Each method returns the label of the instruction that it wrote. Instructions that are
/// written later, and run earlier, use that label as their target.
/// </summary>
public sealed class Bpf
{
    public const ushort JumpEqual = 0x15;
    public const ushort JumpGreater = 0x25;
    public const ushort JumpGreaterOrEqual = 0x35;
    public const uint NumberOffset = 0;
    public const uint ArchitectureOffset = 4;

    private const ushort LoadWord = 0x20;
    private const ushort JumpAlways = 0x05;
    private const ushort AndConstant = 0x54;
    private const ushort ReturnConstant = 0x06;

    // From the last to the first. A label is the number of instructions after its own was written.
    private readonly List<ulong> written = [];
    private readonly Dictionary<uint, int> verdicts = [];

    /// <summary>Offset of the lower word of an argument; the upper follows (little endian).</summary>
    public static uint ArgumentOffset(uint index) => 16 + (8 * index);

    /// <summary>The program in the order in which it runs.</summary>
    public ImmutableArray<ulong> Program() => [.. Enumerable.Reverse(written)];

    /// <summary>
    /// Returns the verdict. An existing instruction for the same verdict is reused if it is within reach of a jump: otherwise verdicts
    /// would make up half of a filter.
    /// </summary>
    public int Return(uint verdict) =>
        verdicts.TryGetValue(verdict, out var there) && written.Count - there < byte.MaxValue
            ? there
            : verdicts[verdict] = Write(ReturnConstant, 0, 0, verdict);

    /// <summary>Loads a word, then continues at the label.</summary>
    public int Load(uint offset, int then) => Before(then, LoadWord, offset);

    /// <summary>Keeps the bits of the mask, then continues at the label.</summary>
    public int And(uint mask, int then) => Before(then, AndConstant, mask);

    /// <summary>
    /// Compares the loaded word with the value. Conditional jumps only reach 255 instructions. For a target that is further away, an
    /// unconditional jump, whose distance has 32 bits, is added in between.
    /// </summary>
    public int Branch(ushort comparison, uint value, int whenTrue, int whenFalse)
    {
        // The second target may get a jump, which moves the first one away by one instruction.
        whenTrue = Near(whenTrue, byte.MaxValue - 1);
        whenFalse = Near(whenFalse, byte.MaxValue);
        return Write(comparison, (byte)(written.Count - whenTrue), (byte)(written.Count - whenFalse), value);
    }

    private int Before(int then, ushort code, uint k)
    {
        Near(then, 0);
        return Write(code, 0, 0, k);
    }

    private int Near(int label, int maxDistance) =>
        written.Count - label <= maxDistance ? label : Write(JumpAlways, 0, 0, (uint)(written.Count - label));

    private int Write(ushort code, byte whenTrue, byte whenFalse, uint k)
    {
        written.Add(code | ((ulong)whenTrue << 16) | ((ulong)whenFalse << 24) | ((ulong)k << 32));
        return written.Count;
    }
}
