using System.Collections.Immutable;

namespace Orchestrator.Worker.Engine.Containers.Payloads;

/// <summary>A secret or config as a file in a container. It is never on a disk.</summary>
/// <param name="Target">The absolute path in the container.</param>
/// <param name="Mode">Permission bits.</param>
internal sealed record ContainerFile(string Target, uint Uid, uint Gid, uint Mode, ReadOnlyMemory<byte> Bytes)
{
    public override string ToString() => Target;
}

/// <summary>A container's secrets and configs. It receives them when it is created, and again after a restart of the daemon.</summary>
internal sealed record ContainerFiles(ImmutableArray<ContainerFile> Files)
{
    internal static ContainerFiles None { get; } = new([]);

    internal ImmutableArray<string> Targets => [.. Files.Select(f => f.Target)];
}
