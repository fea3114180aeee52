using Orchestrator.Linux;

namespace Orchestrator.Worker.Engine.Containers.Supervision;

/// <summary>Shared memory that other containers may join. It is a separate file system on the host and ends with the container.</summary>
internal sealed class SharedMemory(ContainerServices services, RecordedContainer recorded)
{
    /// <summary>Mounts it, and returns its path on the host.</summary>
    internal string Make(long bytes)
    {
        Release();
        var path = recorded.Directory.Shm;
        Directory.CreateDirectory(path);
        using var tree = MountTree.New("tmpfs", [KeyValuePair.Create("mode", "1777"), KeyValuePair.Create("size", $"{bytes}")]);
        MountTree.Attach(tree, path);
        return path;
    }

    internal void Release()
    {
        try
        {
            recorded.Directory.UnmountShm();
        }
        catch (IOException e)
        {
            services.Log.ContainerWorkFailed(e, recorded.Id, "unmounting its shared memory"); // the next start or the removal tries again
        }
    }
}
