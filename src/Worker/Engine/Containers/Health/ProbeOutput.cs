using System.Text;
using Orchestrator.Worker.Engine.Containers.Execs;

namespace Orchestrator.Worker.Engine.Containers.Health;

/// <summary>The beginning of what a probe prints, as Docker keeps it.</summary>
internal sealed class ProbeOutput : ProgramOutput
{
    internal const int MaxBytes = 4096;

    private readonly byte[] kept = new byte[MaxBytes];
    private readonly Lock guard = new();
    private int length;
    private bool truncated;

    internal override void Add(ReadOnlySpan<byte> bytes)
    {
        lock (guard)
        {
            var taken = Math.Min(bytes.Length, MaxBytes - length);
            bytes[..taken].CopyTo(kept.AsSpan(length));
            length += taken;
            truncated |= taken < bytes.Length;
        }
    }

    public override string ToString()
    {
        lock (guard)
            return Encoding.UTF8.GetString(kept, 0, length) + (truncated ? "..." : "");
    }
}
