using Orchestrator.Linux;

namespace Orchestrator.Worker.Volumes;

/// <summary>Pins subpaths of volumes, so that no symbolic link can be put in the way between the check of a path and its mount.</summary>
/// <param name="root">The folder of all volumes.</param>
internal sealed class VolumePins(string root)
{
    private const string Prefix = ".pin-";

    /// <summary>Mounts the subpath's target inside the volume at a path that only root can change, and returns that path.</summary>
    /// <param name="directory">The volume's directory.</param>
    /// <param name="owner">Makes the pin's name unique.</param>
    /// <exception cref="VolumeException">The volume has no such subpath.</exception>
    internal string Pin(string name, string directory, string subpath, string owner)
    {
        using var data = FileOps.OpenDirectory(directory);
        using var found = FileOps.FindInRoot(data, subpath, FinalSymlink.Followed)
            ?? throw new VolumeException(
                VolumeFault.Failed,
                $"the volume {name} has no \"{subpath}\": a subpath must exist before a container can use it. To create it, copy a folder "
                    + $"there: orch volume cp FOLDER {name}:/{subpath}");
        var pin = Path.Combine(root, Prefix + owner);
        Unpin(pin);
        VolumeException.Guard($"mount {subpath} of volume {name}", () =>
        {
            if (FileOps.Status(FileOps.PathOf(found) + "/.") is { Kind: FileKind.Directory })
                Directory.CreateDirectory(pin);
            else
                File.WriteAllBytes(pin, []);
            Mounts.Mount(FileOps.PathOf(found), pin, null, Mounts.BindFlag, null);
        });
        return pin;
    }

    /// <summary>Removes the pins that an earlier daemon left.</summary>
    internal void Clear()
    {
        foreach (var pin in Directory.GetFileSystemEntries(root, Prefix + "*"))
            Unpin(pin);
    }

    /// <summary>Removes the pin. Containers that have mounted it keep their mount.</summary>
    internal static void Unpin(string pin)
    {
        VolumeDevice.Unmount(pin);
        if (FileOps.Status(pin) is not { } status)
            return;
        if (status.Kind == FileKind.Directory)
            Directory.Delete(pin); // not recursive: an unmounted pin is an empty folder
        else
            File.Delete(pin);
    }
}
