using System.Collections.Immutable;
using Orchestrator.Cli.Commands;
using Orchestrator.Lab;
using Orchestrator.Linux;

namespace Orchestrator.Server.Lab;

/// <summary>Prepares the folder with a host's root directory and its changes of the system directories. They last until lab down.</summary>
internal static class LabRootFolder
{
    /// <summary>All hosts have one folder here, as servers have a share of a NAS.</summary>
    private const string Backups = "/var/backups";

    /// <summary>The home and the project of the user who starts a lab.</summary>
    internal static ImmutableArray<string> ListUserFolders(Shell shell) =>
    [
        .. RealFolders([shell.Environment.GetValueOrDefault("HOME")]),
        .. RealFolders([shell.Folder]).Where(LabSharingPlan.MayBeProject),
    ];

    internal static LabRoot Prepare(LabPaths paths, LabState state, string host)
    {
        var folder = Mounts.RealPath(Directory.CreateDirectory(Path.Combine(paths.HostFolder(host), "system")).FullName);
        var top = MirrorRoot(Path.Combine(folder, LabRoot.Root));
        var (layered, shared) = LabSharingPlan.Plan(
            top, top.SelectMany(Mounts.Below).Where(Directory.Exists), RealFolders([paths.Root, "/var/tmp", .. state.UserFolders]));

        // The kernel refuses the work directory of an earlier volatile overlay.
        if (Directory.Exists(Path.Combine(folder, LabRoot.Work)))
            FileTree.Delete(Path.Combine(folder, LabRoot.Work));
        foreach (var directory in layered)
        {
            Directory.CreateDirectory(Path.Combine(folder, LabRoot.Work, LabRoot.NameOf(directory)));
            var upper = Directory.CreateDirectory(Path.Combine(folder, LabRoot.Upper, LabRoot.NameOf(directory)));
            upper.UnixFileMode = File.GetUnixFileMode(directory);
        }

        var backups = Directory.CreateDirectory(Path.Combine(paths.HostFolder(LabPaths.Switch), "backups")).FullName;
        return new(folder, layered, [(backups, Backups), .. shared.Select(directory => (directory, directory))]);
    }

    /// <summary>Gives the host's root the directories and the links of the machine's root, and returns those directories.</summary>
    private static List<string> MirrorRoot(string root)
    {
        Directory.CreateDirectory(root).UnixFileMode = File.GetUnixFileMode("/");
        var entries = new DirectoryInfo("/").GetDirectories();
        foreach (var entry in entries.Where(entry => !Path.Exists(root + entry.FullName)))
        {
            if (entry.LinkTarget is { } target)
                File.CreateSymbolicLink(root + entry.FullName, target);
            else
                Directory.CreateDirectory(root + entry.FullName);
        }

        return [.. entries.Where(entry => entry.LinkTarget is null).Select(entry => entry.FullName)];
    }

    private static IEnumerable<string> RealFolders(IEnumerable<string?> paths) =>
        paths.OfType<string>().Where(Directory.Exists).Select(Mounts.RealPath);
}
