using Orchestrator.Cli.Local;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model.Paths;

namespace Orchestrator.Cli.Commands.Stacks.Mounts;

/// <summary>A path with the files that it needs sent.</summary>
/// <param name="Scan">Null: it keeps its image.</param>
/// <param name="Base">The image that the changes refer to.</param>
internal sealed record PreparedFolder(Folder Folder, FolderScanner? Scan = null, string? Base = null)
{
    internal IReadOnlyList<FileChange> Changes { get; init; } = [];

    /// <summary>The changes that the volume's node would make at the next start.</summary>
    internal IReadOnlyList<FileChange> VolumeChanges { get; init; } = [];
}

/// <summary>Finds what has changed in the paths that travel, and sends it. Preparing changes nothing.</summary>
/// <param name="project">Null: the client has no files, and every path keeps its image.</param>
internal sealed class FolderSender(StackPathClient cluster, ProjectFolder? project, MountContext context)
{
    /// <summary>Stands for a list of files that is lost. Everything that Git does not track then counts as the application's.</summary>
    private static readonly FileManifest Lost = new()
    {
        Entries = [new("", FileEntryKind.Directory) { Mode = FileModes.Executable, Origin = FileOrigin.Ignored }],
    };

    internal async Task<List<PreparedFolder>> PrepareAsync(List<Folder> folders, CancellationToken stop)
    {
        var filled = folders.Where(folder => folder is { Volume: not null, Source: null } && IsHere(folder)).ToList();
        var reports = await cluster.AskNodesAsync(new() { Volumes = [.. filled.Select(folder => new VolumeQuery(folder.Volume!))] }, stop);
        var prepared = new List<PreparedFolder>();
        foreach (var folder in folders)
        {
            var status = reports.SelectMany(node => node.Volumes).Where(volume => volume.Name == folder.Volume).MaxBy(v => v.HasContent);
            try
            {
                prepared.Add(await PrepareAsync(folder, status, stop));
            }
            catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
            {
                prepared.Add(new(folder));
                var isNeeded = folder.Volume is null || folder.Recorded is null;
                (isNeeded ? context.Problems : context.Warnings).Add(
                    $"{folder.Bound?.Written.At}: {folder.Path.Place} cannot be sent: {unreadable.Message}");
            }
        }

        return await WithoutConflictsAsync(prepared, stop);
    }

    /// <param name="isDryRun">Sends nothing, and gives a changed path a digest that stands for its next one.</param>
    internal async Task<Folder> SendAsync(PreparedFolder prepared, bool isDryRun, CancellationToken stop)
    {
        var folder = prepared.Folder;
        if (prepared.Scan is null || prepared.Changes.Count == 0)
            return folder;
        context.Lines.Add(Describe(prepared));
        if (isDryRun)
            return folder with { Image = PathMounts.ImageName(context.Stack, "sha256:" + new string('0', 64)) };
        using var archive = new FolderArchive(project!.Files, prepared.Scan, prepared.Changes, prepared.Base);
        return folder with { Image = await cluster.UploadAsync(archive, stop) };
    }

    private static string Describe(PreparedFolder prepared)
    {
        var files = prepared.Changes.Where(change => (change.After ?? change.Before)!.Kind != FileEntryKind.Directory).ToList();
        var deleted = files.Count(change => change.After is null);
        var size = Humanized.Size(files.Sum(change => change.After?.Size ?? 0));
        var sent = $"{Humanized.Count(files.Count - deleted, "file")} sent ({size}){(deleted > 0 ? $", {deleted} deleted" : "")}";
        var kind = prepared.Folder.Volume is { } volume ? $"the volume {volume}" : "a part of the version";
        return $"{prepared.Folder.Subject} is {kind}: {(files.Count == 0 && prepared.Base is null ? "it begins empty" : sent)}";
    }

    /// <summary>A recorded volume needs no question to its node if this checkout has nothing for it.</summary>
    private bool IsHere(Folder folder) => folder.Recorded is null || (folder.Image is not null && HasFiles(folder));

    /// <summary>An emptied folder deletes nothing in a volume: it is more likely a clean-up after the move to the cluster.</summary>
    private bool HasFiles(Folder folder) => project?.KindOf(folder.Path.Place) is { } kind
        && (kind != LocalFileKind.Directory || folder.Volume is null || !IsEmpty(project.Locate(folder.Path.Place)));

    private bool IsEmpty(string path)
    {
        try
        {
            return !project!.Files.ListNames(path).Any();
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return false; // the scan reports it
        }
    }

    private async Task<PreparedFolder> PrepareAsync(Folder folder, FolderVolumeStatus? status, CancellationToken stop)
    {
        if (folder is { Recorded: null, Source: { } source })
            context.Lines.Add($"{folder.Subject} is the volume {folder.Volume}, filled once from {source.Path} of its node");
        else if (folder.Recorded is null && status is { HasContent: true, Image: null })
            context.Lines.Add($"{folder.Subject} is the volume {folder.Volume}, which has data already: nothing is sent");
        else if (folder.Recorded is null || (folder.Image is not null && HasFiles(folder)))
            return await ScanAsync(folder with { Image = folder.Image ?? status?.Image }, status, stop);
        return new(folder);
    }

    private async Task<PreparedFolder> ScanAsync(Folder folder, FolderVolumeStatus? status, CancellationToken stop)
    {
        if (project is null)
            return new(folder);
        if (folder.Volume is null && !HasFiles(folder))
            ReportMissing(folder);
        var deployed = await cluster.GetManifestAsync(folder.Image, stop);
        var scan = new FolderScanner(project, folder, deployed ?? (status is { HasContent: true } ? Lost : null));
        var next = scan.Scan(stop);
        if (scan.HoldsBack)
        {
            context.Lines.Add($"{folder.Subject} is not sent again, because Git ignores it or it was empty at first: "
                + $"\"orch volume cp\" copies files to the volume {folder.Volume}");
        }

        var applied = status?.Image is { } image && image != folder.Image ? await cluster.GetManifestAsync(image, stop) : deployed;
        return new(folder, scan, deployed is null ? null : folder.Image)
        {
            Changes = next.ChangesSince(deployed ?? new()),
            VolumeChanges = status is { HasContent: true } ? next.ChangesForVolume(applied) : [],
        };
    }

    private void ReportMissing(Folder folder)
    {
        var missing = $"{folder.Bound!.Written.At}: {folder.Path.Place} exists neither here nor on a node";
        if (folder.Bound.Written.MayCreate)
            context.Warnings.Add($"{missing}, so an empty folder is mounted in its place");
        else
            context.Problems.Add($"{missing}: create it, or set bind.create_host_path");
    }

    /// <summary>A node that does not respond compares the files again before it changes any.</summary>
    private async Task<List<PreparedFolder>> WithoutConflictsAsync(List<PreparedFolder> prepared, CancellationToken stop)
    {
        var queries = prepared.Where(one => one.VolumeChanges.Count > 0)
            .Select(one => new VolumeQuery(one.Folder.Volume!) { Changes = one.VolumeChanges });
        var conflicts = (await cluster.AskNodesAsync(new() { Volumes = [.. queries] }, stop)).SelectMany(node => node.Volumes)
            .SelectMany(volume => volume.Conflicts, (volume, name) => (volume.Name, File: name)).Distinct()
            .ToLookup(one => one.Name, one => one.File);
        return prepared.ConvertAll(one =>
        {
            if (one.Folder.Volume is not { } volume || conflicts[volume].FirstOrDefault() is not { } first)
                return one;
            context.Warnings.Add($"nothing of {one.Folder.Path.Place} is sent, because the application has changed "
                + $"{string.Join(", ", conflicts[volume])} in the volume {volume}. Make both the same with \"orch volume cp\", "
                + $"from or to {volume}:/{first}, and deploy again");
            return new(one.Folder);
        });
    }
}
