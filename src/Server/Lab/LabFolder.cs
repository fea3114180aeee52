using System.Text.RegularExpressions;
using Orchestrator.Cli.Commands;

namespace Orchestrator.Server.Lab;

/// <summary>The guard of a lab's folder. <c>lab down</c> deletes that folder, and so does a <c>lab up</c> that fails.</summary>
internal static partial class LabFolder
{
    /// <exception cref="CommandException">The folder has files, and no lab has created it.</exception>
    internal static void RefuseForeign(LabPaths lab)
    {
        if (!Directory.Exists(lab.Folder) || Directory.Exists(Path.Combine(lab.HostFolder(LabPaths.Switch), "etc")))
            return;
        var hosts = Path.Combine(lab.Folder, "hosts");
        var paths = Directory.EnumerateFileSystemEntries(lab.Folder)
            .Concat(Directory.Exists(hosts) ? Directory.EnumerateFileSystemEntries(hosts) : []);
        if (paths.FirstOrDefault(path => !OwnPath().IsMatch(Path.GetRelativePath(lab.Folder, path))) is { } foreign)
            throw new CommandException(
                $"{lab.Folder} is not the folder of a lab, because it has {foreign}: choose another --name or --root");
    }

    /// <summary>The paths of a lab that is half created or half deleted. <see cref="Linux.FileTree"/> gives folders random names.</summary>
    [GeneratedRegex(@"^(lab\.json(\.new)?|hosts(/(switch|host[0-9]+))?|[0-9a-f]{32}-[0-9]+)$",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex OwnPath();
}
