using System.Globalization;
using System.Runtime.InteropServices;

namespace Orchestrator.Linux.Tracing;

/// <summary>The number of a tracepoint and the layout of its records, which both differ from kernel to kernel.</summary>
internal sealed class Tracepoint
{
    private readonly Dictionary<string, TraceField> fields = new(StringComparer.Ordinal);

    /// <param name="format">The text of its file <c>format</c> in tracefs.</param>
    internal Tracepoint(string name, string format)
    {
        Name = name;
        foreach (var line in format.Split('\n'))
        {
            var parts = line.Split([':', ';'], StringSplitOptions.TrimEntries);
            if (parts is ["ID", var id])
                Id = Number(id);
            else if (parts is ["field", var declaration, "offset", var offset, "size", var size and ("4" or "8"), ..])
                fields[declaration.Split(' ')[^1]] = new(Number(offset), Number(size));
        }
    }

    internal string Name { get; }

    internal int Id { get; }

    /// <exception cref="IOException">The tracepoint has no such number.</exception>
    internal TraceField Field(string name) =>
        fields.TryGetValue(name, out var found) ? found : throw new IOException($"the kernel's tracepoint {Name} has no field {name}");

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
}

/// <summary>A number in a tracepoint's records. The default is 0 in every record.</summary>
internal readonly record struct TraceField(int Offset, int Size)
{
    internal long Read(ReadOnlySpan<byte> record) => Size switch
    {
        sizeof(long) => MemoryMarshal.Read<long>(record[Offset..]),
        sizeof(uint) => MemoryMarshal.Read<uint>(record[Offset..]),
        _ => 0,
    };
}
