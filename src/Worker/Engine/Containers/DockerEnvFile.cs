using System.Collections.Immutable;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Archives;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>
/// <c>/.dockerenv</c>, by which scripts recognise a container. The engine creates it, so it is neither part of a layer nor a change by the
/// container.
/// </summary>
internal static class DockerEnvFile
{
    internal const string Name = ".dockerenv";
    private const uint Mode = 0x1ed; // 0755, as Docker's

    /// <summary>
    /// Creates the file in a new upper directory, unless the image has it. An image made from an exported container does.
    /// </summary>
    internal static void Put(string upper, ImmutableArray<string> lowers, UserRemap? remap)
    {
        if (lowers.Any(layer => FileOps.Status($"{layer}/{Name}") is not null))
            return;
        using var root = FileOps.OpenDirectory(upper);
        using var file = FileOps.CreateFile(root, Name, Mode);
        if (remap is null)
            return;
        var (uid, gid) = new OwnerMapper(remap).ToHost(0, 0);
        FileOps.ChangeOwner(root, Name, uid, gid);
    }
}
