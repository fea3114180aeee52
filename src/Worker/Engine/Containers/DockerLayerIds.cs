namespace Orchestrator.Worker.Engine.Containers;

/// <summary>
/// The files by which cAdvisor finds a container's writable layer. It reads <c>image/overlay2/layerdb/mounts/ID/mount-id</c> below the data
/// root, ignores a container without that file, and measures <c>overlay2/MOUNT-ID/diff</c> and <c>containers/ID</c>.
/// </summary>
internal static class DockerLayerIds
{
    /// <summary>Links Docker's directory of mounts to the containers, so that a container's file is removed with it.</summary>
    internal static void LinkMounts(string dataRoot)
    {
        var mounts = Path.Combine(Directory.CreateDirectory(Path.Combine(dataRoot, "image/overlay2/layerdb")).FullName, "mounts");
        if (!Path.Exists(mounts))
            Directory.CreateSymbolicLink(mounts, "../../../containers");
    }

    /// <summary>Writes a container's files unless it has them.</summary>
    internal static void Write(ContainerDirectory directory, string id)
    {
        if (!Path.Exists(directory.File("diff")))
            Directory.CreateSymbolicLink(directory.File("diff"), Path.GetFileName(directory.Upper));
        if (!Path.Exists(directory.File("mount-id")))
            File.WriteAllText(directory.File("mount-id"), $"../containers/{id}");
    }
}
