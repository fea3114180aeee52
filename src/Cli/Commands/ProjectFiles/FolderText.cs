using System.Diagnostics;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.ProjectFiles;

/// <summary>The messages about the files of one path.</summary>
internal sealed class FolderText(PlannedFolder folder)
{
    private string? Volume => folder.Record.Volume;

    /// <summary>A dry run names every file that would be replaced or deleted. A deploy names deleted and untracked ones.</summary>
    internal IEnumerable<string> Describe(IReadOnlyList<FileChange> changes, bool isDryRun)
    {
        var files = changes.Where(change => !change.IsOfDirectory).ToList();
        var deleted = files.Count(change => change.After is null);
        var size = Humanized.Size(files.Sum(change => change.After?.Size ?? 0));
        var sent = $"{Humanized.Count(files.Count - deleted, "file")} uploaded ({size}){(deleted > 0 ? $", {deleted} deleted" : "")}";
        var kind = Volume is null ? "deployed read-only" : $"stored in the volume {Volume}";
        yield return $"{folder.Subject} is {kind}: {(files.Count == 0 && folder.Record.Files is null ? "it starts empty" : sent)}";
        if (isDryRun)
        {
            foreach (var change in changes.Where(change => change.Before is { Kind: not FileEntryKind.Directory }))
                yield return $"  would {(change.After is null ? "delete" : "replace")} {change.Name}";
        }
        else if (folder is { IsNew: false, Record: { Volume: not null, FileName: null } })
        {
            var named = files.Where(change => change.After is not { Tracking: FileTracking.Tracked });
            foreach (var same in named.GroupBy(change => change.After is null))
                yield return $"  {(same.Key ? "deleted" : "uploaded")}: {List(same.Select(change => change.Name))}";
        }
    }

    internal string Unused(IEnumerable<string> names, string source) =>
        $"if {source} has a backup of {folder.Place}, the services get its files in place of {List(names.Select(PlaceOf))}, which Git does "
        + $"not track. If those are code, list them in \"x-orch: {{sync: […]}}\" on the mount; \"sync: []\" silences this warning";

    /// <param name="paths">They have the same kind and repository.</param>
    /// <param name="isDeployed">The cluster has files at these paths.</param>
    internal string Unfetched(IReadOnlyList<UnfetchedPath> paths, bool isDeployed)
    {
        var names = List(paths.Select(path => PlaceOf(path.Name)));
        var (finding, command) = paths[0].Kind switch
        {
            UnfetchedKind.LfsPointer => ($"this checkout has only Git LFS pointers for {names}", "git lfs install && git lfs pull"),
            UnfetchedKind.Submodule => ($"the submodule of {names} is not checked out", "git submodule update --init --recursive"),
            UnfetchedKind.OutsideSparseCheckout => ($"this sparse checkout leaves out {names}", "git sparse-checkout disable"),
            _ => throw new UnreachableException(),
        };
        var effect = isDeployed ? "the services keep the files of an earlier deploy" : "the services do not get those files";
        return $"{finding}, so {effect}. To fetch them, run in {paths[0].Repository ?? "a Git checkout"}: {command}";
    }

    internal string Dropped(IEnumerable<string> names) =>
        $"the services would no longer get {List(names.Select(PlaceOf))}, which this checkout does not have";

    /// <param name="path">The path on this machine.</param>
    internal string Outside(string path) =>
        $"{folder.Place} is outside the project, so this machine's {path} is not uploaded. If a path of the server is meant, write it as "
        + "an absolute path. To upload it, give its mount \"x-orch: {sync: []}\"";

    internal string Database(IEnumerable<string> names) =>
        $"this machine's database in {folder.Place} would be uploaded ({List(names.Select(PlaceOf))}). To start without it, move it away "
        + "or mount a named volume. If it is the stack's data, give the mount \"x-orch: {sync: []}\"";

    /// <param name="top">The path on this machine.</param>
    /// <param name="node">Null unless several nodes have the volume.</param>
    internal string Conflict(IReadOnlyList<string> names, string top, string? node)
    {
        var copy = node is null ? "orch volume cp" : $"orch volume cp --node {ShellQuoting.Quote(node)}";
        var local = ShellQuoting.Quote(folder.Record.FileName is null ? Path.Join(top, names[0]) : top);
        var remote = ShellQuoting.Quote($"{Volume}:/{names[0]}");
        var finding = folder.Record.Files is null
            ? $"the volume {Volume} has a copy of {List(names)} that differs from the project's and was not uploaded by a deploy"
            : $"the application has changed {List(names)} in the volume {Volume}, and so has the project";
        return $"{finding}. Choose for each file, and "
            + $"deploy again.\n  To keep the application's file: {copy} {remote} {local}"
            + $"\n  To keep the project's file: {copy} {local} {remote}";
    }

    internal string DeletionConflict(IReadOnlyList<string> names)
    {
        var user = folder.Record.Users.FirstOrDefault(one => FileManifest.IsIn(one.Subpath, names[0])) ?? folder.Record.Users[0];
        var path = ShellQuoting.Quote($"{user.Target}/{ProjectPath.Below(user.Subpath, names[0]) ?? names[0]}");
        return $"the application has changed {List(names)} in the volume {Volume}, which the project has deleted. Choose for each file, "
            + $"and deploy again.\n  To keep the file: add it to .gitignore\n  To delete it: orch exec {user.Service} rm {path}";
    }

    internal static string List(IEnumerable<string> names)
    {
        var all = names.ToList();
        var shown = string.Join(", ", all.Take(VolumeFilesStatus.MaxNames));
        return all.Count > VolumeFilesStatus.MaxNames ? $"{shown} and {all.Count - VolumeFilesStatus.MaxNames} more" : shown;
    }

    private string PlaceOf(string name) => folder.Record.FileName is null && name.Length > 0 ? $"{folder.Place}/{name}" : folder.Place;
}
