using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.ProjectFiles.Resolution;

/// <summary>
/// Decides what each source of a stack file is, from the file, the stack's records and the nodes' reports. The rules, in order:
/// 1. A record follows its source to another name: by <c>moved_from</c>, or when the file has moved and the folder has not.
/// 2. A bind mount is a path of a node, or travels with the stack.
/// 3. A path that travels is in a volume if a task may write it or has written it. Otherwise it is a part of the version.
/// 4. Two sources never get one volume because their names look alike.
/// </summary>
internal sealed class SourcePlan
{
    private readonly MountContext context;
    private readonly IReadOnlyList<ServiceSpec> services;
    private readonly List<BoundPath> paths;
    private readonly List<MountRecord> records;
    private readonly MountMessages messages = new();
    private IReadOnlyList<PathReport> reports = [];

    internal SourcePlan(IReadOnlyList<ServiceSpec> services, MountContext context)
    {
        (this.services, this.context, paths) = (services, context, BoundPath.List(services, context));
        records = [.. context.Deployed.Records.Select(FollowMovedFile).Select(FollowDeployedName)];
        paths.ForEach(FollowMovedFrom);
        Query = new()
        {
            Paths = [.. paths.SelectMany(ListQuestions).Union(ListFormerPathsWithoutNode(), StringComparer.Ordinal)],
            Volumes = [.. records.Where(MayBeGivenUp).Select(record => new VolumeQuery(record.Volume!) { Parts = [""] })],
        };
    }

    /// <summary>The facts that <see cref="Decide"/> needs from the nodes.</summary>
    internal PathQuery Query { get; }

    internal List<BoundPath> OfNodes { get; } = [];

    internal List<BoundPath> Travelling { get; } = [];

    /// <summary>The volumes and the files of the paths that travel.</summary>
    internal List<PlannedFolder> Folders { get; } = [];

    /// <summary>The named volumes whose data is under another name, or comes from a node's path.</summary>
    internal List<MountRecord> Aliases { get; } = [];

    internal MountMessages Decide(IReadOnlyList<PathReport> responses)
    {
        reports = responses;
        foreach (var path in paths.Select(Locate))
            (Travels(path) ? Travelling : OfNodes).Add(path);
        AddRecordedVolumes();
        foreach (var path in Travelling.Where(NeedsVolume).OrderBy(path => path.Place.Length))
            AddVolume(path);
        foreach (var path in Travelling.Where(path => FindVolume(path.Place) is null))
            AddFiles(path);
        var named = from service in services
                    from mount in VolumeMounts.All(service.TaskTemplate)
                    where mount.Source is { Length: > 0 }
                    group new PathUse(service, mount) by mount.Source!;
        foreach (var uses in named)
        {
            if (uses.Where(use => VolumeMounts.IsOwnable(use.Mount)).ToList() is [_, ..] ownable)
                AddAlias(uses.Key, ownable);
            else
                AddDriverAlias(uses.Key, uses.First().Mount);
        }

        return messages;
    }

    /// <summary>The innermost volume that has the place.</summary>
    internal PlannedFolder? FindVolume(string place) =>
        Folders.Where(folder => Contains(folder.Record, place)).MaxBy(folder => folder.Place.Length);

    // Rule 1: renamed sources.
    private MountRecord FollowMovedFile(MountRecord record)
    {
        var candidates =
            from path in paths
            from inside in path.Stated.Locations.SelectMany(_ => record.Locations, (own, known) => ProjectPath.Below(known, own))
            where inside is not null
            let ending = inside is "" ? "" : $"/{inside}"
            where path.Place.EndsWith(ending, StringComparison.Ordinal)
            select (Place: path.Place[..^ending.Length], IsExact: inside is "");
        var isStillNamed = paths.Exists(path => ProjectPath.Below(record.Source, path.Place) is not null);
        return record with { Source = candidates.FirstOrDefault(one => one.IsExact || !isStillNamed).Place ?? record.Source };
    }

    /// <summary>After a rename that has not reached all services, the file may refer to the name that the others still mount.</summary>
    private MountRecord FollowDeployedName(MountRecord record)
    {
        var isStillNamed = Overlapping(record.Source).Any() || IsMovedFrom(record.Source);
        if (record.Kind != MountKind.Folder || isStillNamed)
            return record;
        var names =
            from service in context.Deployed.Services
            from mount in service.Mounts
            where mount.Source == record.Volume
            let name = MountRecords.From(service.Name, mount)?.Source
            where !context.Deployed.Records.Any(other => other.Source == name)
            where paths.Exists(path => path.Place == name) || IsMovedFrom(name)
            select name;
        return record with { Source = names.FirstOrDefault() ?? record.Source };
    }

    private bool IsMovedFrom(string? source) => source is not null && context.Paths.Sources.Any(stated => stated.MovedFrom == source);

    private void FollowMovedFrom(BoundPath path)
    {
        if (FindFormer(path.Stated, path.Place) is not { } former || StaysOnNode(path))
            return;
        var isFile = path.IsInCheckout ? path.Stated.Entry == CheckoutEntry.File : former.FileName is not null;
        var moved = former with { Source = path.Place, FileName = isFile ? former.FileName ?? NameOf(path.Place) : null };
        records.Remove(former);
        records.RemoveAll(record => record.Source == path.Place);
        records.Insert(0, former.Volume is null ? moved : moved with { Kind = MountKind.Folder });
    }

    /// <summary>Null if the key has done its work, or this cluster has never had that source. So the key can stay in the file.</summary>
    private MountRecord? FindFormer(StatedSource stated, string source)
    {
        if (stated.MovedFrom is not { } name || name == source)
            return null;
        var own = records.Find(record => record.Source == source);
        var former = records.Find(record => record.Kind != MountKind.Files && IsCalled(record, name))
            ?? records.Find(record => record.Kind == MountKind.Volume && IsCalled(record with { Source = record.Volume! }, name));
        if (former is null || former == own)
            return null;
        if (former.Kind == MountKind.NodePath && own is { Volume: not null, Users.Count: > 0 })
            return null;
        var isStillMounted = paths.Exists(path => path.Place == former.Source)
            || services.SelectMany(MountEdits.MountsOf).Any(mount => mount.Source == former.Source);
        if (isStillMounted && own is null)
            messages.Problems.Add($"{stated.At}: moved_from names {name}, which the file still mounts: give all its mounts the new source");
        if (isStillMounted)
            return null;
        return former.Kind == MountKind.Anonymous ? former with { Volume = FirstSlotOf(former) } : former;
    }

    /// <summary>A record has no node if every node may have the path, or if its stack was removed.</summary>
    private IEnumerable<string> ListFormerPathsWithoutNode() =>
        from record in records
        where record is { Kind: MountKind.NodePath, Node: null }
        where context.Paths.Sources.Any(stated => stated.MovedFrom is { } name && IsCalled(record, name))
        select record.NodePath!;

    /// <summary>Gives such a record the one node that has files there. Null if no node has any.</summary>
    private MountRecord? LocateFormer(MountRecord? former)
    {
        if (former is not { Kind: MountKind.NodePath, Node: null })
            return former;
        var path = At(new(new(former.NodePath!), []), former.NodePath!);
        if (path.Responses < Math.Max(1, reports.Count))
            return former;
        return path.Holders.Where(holder => holder.Status.HasContent).ToList() switch
        {
            [] => null,
            [var (node, _)] => former with { Node = node.NodeId },
            _ => former,
        };
    }

    private bool IsCalled(MountRecord record, string name) => record.Kind == MountKind.Anonymous
        ? FirstSlotOf(record) == name
        : record.Source.TrimEnd('/') == name || record.Source == $"{context.Stack}_{name}";

    // Rule 2: a node's path, or one that travels.
    /// <summary>The nodes are asked only about a path whose record leaves something open.</summary>
    private IEnumerable<string> ListQuestions(BoundPath path)
    {
        var keepsTravelling = IsRecordedAsTravelling(path) && !path.Stated.IsLocal;
        if (keepsTravelling || NodePaths.IsEngineSocket(path.Source))
            return [];
        var recorded = FindNodeRecord(path)?.NodePath ?? path.Source;
        var located = path.At(recorded, [], context);
        var hasNewUser = located.Uses.Any(use => use.Deployed is null) || NodePathPlan.HasUnpinnedWriter(located, context);
        var mayTravel = path.Stated is { Place: not null } or { AsksForVolume: true };
        return hasNewUser || mayTravel ? [recorded, path.Source] : [];
    }

    /// <summary>Data stays at its recorded path, whichever checkout deploys. Files that nobody writes come from the checkout.</summary>
    private BoundPath Locate(BoundPath path)
    {
        var own = At(path, path.Source);
        if (FindNodeRecord(path) is not { NodePath: { } nodePath } record || nodePath.TrimEnd('/') == path.Source.TrimEnd('/'))
            return own;
        var recorded = At(path, nodePath);
        if (recorded.IsOnNoNode)
            return own;
        if (!path.IsInCheckout || path.Stated is { Settings.Count: > 0 } or { MovedFrom: not null })
            return recorded;
        var mayHaveData = record.Users.Any(user => !user.ReadOnly) || Overlapping(path.Place).Any(other => other.IsWritable);
        if (!mayHaveData)
            return own;
        messages.Warnings.Add($"nothing of {path.Place} is sent, because its data is in {nodePath} of a node: "
            + "\"x-orch: {data: follow}\" on its mount makes it a volume, which later deploys update");
        return recorded;
    }

    private bool Travels(BoundPath path)
    {
        if (path.Stated.IsLocal || NodePaths.IsEngineSocket(path.Source))
            return false;
        if (IsRecordedAsTravelling(path) || path.Stated.AsksForVolume)
            return true;
        if (path.Stated.Error is { } error && path.Holders.Count == 0)
            messages.Problems.Add($"{path.Stated.At}: {path.Place} cannot be sent: {error}");
        if (path.Stated is { Place: null } or { Entry: CheckoutEntry.Unsendable })
            return false;
        if (path.Uses.Any(use => use.Mount.BindOptions?.Propagation is not (null or "private" or "rprivate")))
            return false;
        var isRecordedPath = path.IsDeployedAsBind || path.NodeSource != path.Source;
        return isRecordedPath ? path.IsOnNoNode : path.Holders.Count == 0;
    }

    private bool IsRecordedAsTravelling(BoundPath path)
    {
        if (FindNodeRecord(path) is not null)
            return false;
        return FindFiles(path.Place) is not null || records.Exists(record => Contains(record, path.Place));
    }

    /// <summary>Release 0.13.0 has not recorded the place of a node's path. Its end and its target stand for that once.</summary>
    private MountRecord? FindNodeRecord(BoundPath path)
    {
        var ofNodes = records.FindAll(record => record.Kind == MountKind.NodePath);
        var end = string.Concat(path.Place.Split('/').SkipWhile(part => part is "." or ".." or "~").Select(part => $"/{part}"));
        var unplaced = ofNodes.Where(record => path.Stated.Place is not null && record.Source == record.NodePath);
        var found = ofNodes.Find(record => record.Source == path.Place)
            ?? ofNodes.Find(record => record.NodePath!.TrimEnd('/') == path.Source.TrimEnd('/'))
            ?? unplaced.FirstOrDefault(record => record.Source.EndsWith(end, StringComparison.Ordinal) && HasUserOf(record, path.Uses));

        // A service that has left the file may still have the path after the others have got a volume for it.
        var hasVolume = records.Exists(record => Contains(record, path.Place) && HasUserOf(record, path.Uses));
        return hasVolume ? null : found;
    }

    // Rule 3: a volume, or a part of the version.
    private void AddRecordedVolumes()
    {
        foreach (var record in records.Where(record => record.Kind == MountKind.Folder && IsCurrent(record)).DistinctBy(one => one.Source))
        {
            var isUnwritten = IsUnwritten(record);
            if (isUnwritten && !Overlapping(record.Source).Any(NeedsVolume))
                continue;

            // Only a source that was read-only in between is mirrored. Any other may have the data of its first deploy.
            var files = isUnwritten ? FindFiles(record.Source)?.Files : null;
            Folders.Add(new(record with { Files = files ?? record.Files }) { IsNew = files is not null });
            if (!Travelling.Exists(path => Contains(record, path.Place)))
                messages.Lines.Add($"{Folders[^1].Subject} stays the volume {record.Volume}, because its data is there");
        }
    }

    private bool IsCurrent(MountRecord volume)
    {
        if (!Travelling.Exists(path => ProjectPath.Overlap(volume.Source, path.Place)))
            return false;
        if (Travelling.Find(path => path.Place == volume.Source) is not { } own)
            return true;
        var isOlderThanPath = FindNodeRecord(own) is not null; // a rollback has returned to the node's path
        return !isOlderThanPath && HasSameKind(volume, own);
    }

    /// <summary>Its mounts have become read-only, or it comes back after a time without users.</summary>
    private bool MayBeGivenUp(MountRecord record)
    {
        if (record is not { Kind: MountKind.Folder, NodePath: null, IsWritten: not true } || !Overlapping(record.Source).Any())
            return false;
        return record.Users.Count == 0 || !Overlapping(record.Source).Any(NeedsVolume);
    }

    private bool IsUnwritten(MountRecord record)
    {
        var found = reports.SelectMany(node => node.Volumes).Where(volume => volume.Name == record.Volume).ToList();
        return found.Count > 0 && found.TrueForAll(volume => volume.UnwrittenParts.Contains(""));
    }

    /// <summary>A path inside a volume is a part of it. With settings it gets its own, unless its data is there already.</summary>
    private void AddVolume(BoundPath path)
    {
        var above = FindVolume(path.Place);
        var isInNewVolume = above is { IsNew: true } && above.Place != path.Place;
        var splitsOff = isInNewVolume && path.Stated.AsksForVolume;
        if (above is not null && !splitsOff)
            return;
        var (name, files) = (NewName($"{context.Stack}_{MountEdits.Slug(path.Place)}", path.Place, path.Uses), FindFiles(path.Place));
        var record = Describe(MountKind.Folder, path, files) with { Volume = name };
        if (NodePathPlan.Rank(path).Where(holder => holder.Status.HasContent).ToList() is [var (node, status), ..] holders)
        {
            messages.Warnings.AddRange(NodePathPlan.WarnOfSplit(path, [.. holders.Select(holder => holder.Node)]));
            var fileName = status.IsFile ? NameOf(path.NodeSource) : null;
            record = record with { NodePath = path.NodeSource, Node = node.NodeId, FileName = fileName, Files = null };
            messages.Lines.Add($"{new PlannedFolder(record).Subject} is the volume {name}, filled once from {path.NodeSource} of its node");
            if (path.IsInCheckout && path.NodeSource != path.Source)
                messages.Warnings.Add($"nothing of {path.Place} is sent yet, because its volume begins with the node's files: deploy again");
        }

        Folders.Add(new(record) { IsNew = true });
    }

    private void AddFiles(BoundPath path) =>
        Folders.Add(new(Describe(MountKind.Files, path, FindFiles(path.Place) ?? records.Find(record => record.Source == path.Place))));

    /// <param name="earlier">Its files stay if the checkout lacks the path.</param>
    private static MountRecord Describe(MountKind kind, BoundPath path, MountRecord? earlier)
    {
        if (earlier is { Files: not null } && HasSameKind(earlier, path))
            return new(kind, path.Place) { FileName = earlier.FileName, Files = earlier.Files };
        return new(kind, path.Place) { FileName = path.Stated.Entry == CheckoutEntry.File ? NameOf(path.Place) : null };
    }

    // Rule 4: the names of volumes.
    private void AddAlias(string name, List<PathUse> uses)
    {
        var stated = uses.Select(use => context.FindPath(use.Service, use.Mount)).FirstOrDefault(one => one.MovedFrom is not null);
        var known = LocateFormer(FindFormer(stated ?? new(""), name))
            ?? records.Find(record => record.Kind == MountKind.Volume && record.Source == name && record.Volume != DeviceName(name));
        var alias = new MountRecord(MountKind.Volume, name) { Volume = known?.Volume, NodePath = known?.NodePath, Node = known?.Node };
        if (known is { Kind: MountKind.NodePath, Node: null })
            messages.Problems.Add($"{stated!.At}: {known.Source} is a path of each node: give its mount \"x-orch: {{data: follow}}\" first");
        else if (known is not null || !context.Paths.FixedVolumes.Contains(name))
            Aliases.Add(alias with { Volume = alias.Volume ?? NewName(name, name, uses) });
    }

    /// <summary>
    /// A node refuses driver options for a volume that it has as a folder, so a volume with a device then gets another name. A plugin finds
    /// its data by the name, and other stacks rely on a name that the file states, so only the user can change those.
    /// </summary>
    private void AddDriverAlias(string name, Mount mount)
    {
        var deployed = context.Deployed.Services.SelectMany(service => service.Mounts).Where(one => !VolumeMounts.IsOwnable(one))
            .Select(one => one.Source).ToHashSet(StringComparer.Ordinal);
        var alias = new MountRecord(MountKind.Volume, name) { Volume = DeviceName(name) };
        var isFolder = context.Deployed.Volumes.Any(volume => volume.Source == name)
            || context.Deployed.Records.Any(record => record.Kind == MountKind.Folder && record.Volume == name);
        if (!deployed.Contains(alias.Volume) && (!isFolder || deployed.Contains(name)))
            return;
        if (VolumeDrivers.PluginOf(mount) is null && !context.Paths.FixedVolumes.Contains(name))
            Aliases.Add(alias);
        else if (isFolder)
            messages.Problems.Add($"volume {name} exists without a driver or its options: give the new volume another name");
    }

    /// <summary>A source takes over the volume with its name only if the same service has had that volume at the same target.</summary>
    private string NewName(string wanted, string source, IReadOnlyList<PathUse> uses)
    {
        var name = wanted;
        for (var attempt = ""; IsTaken(); attempt += "+")
            name = wanted + MountEdits.Suffix(source + attempt);
        return name;

        bool IsTaken()
        {
            if (Folders.Select(folder => folder.Record).Concat(Aliases).Any(record => record.Volume == name))
                return true;
            if (name != source && context.Paths.Volumes.Contains(name))
                return true;
            var kind = wanted == source ? MountKind.Volume : MountKind.Folder;
            return context.Deployed.Records.Where(record => record.Volume == name).Any(record => !MayTakeOver(record, kind, uses));
        }
    }

    private static bool MayTakeOver(MountRecord record, MountKind kind, IReadOnlyList<PathUse> uses) => (record.Kind, kind) switch
    {
        (MountKind.Folder, MountKind.Folder) => false,
        (MountKind.Anonymous, _) => true, // only a user who means that volume writes such a name
        _ => HasUserOf(record, uses),
    };

    private BoundPath At(BoundPath path, string nodePath) => path.At(nodePath, Query.Paths.Contains(nodePath) ? reports : [], context);

    private IEnumerable<BoundPath> Overlapping(string place) => paths.Where(path => ProjectPath.Overlap(place, path.Place));

    private MountRecord? FindFiles(string place) => records.Find(record => record.Kind == MountKind.Files && record.Source == place);

    private static bool NeedsVolume(BoundPath path) => path.IsWritable || path.Stated.AsksForVolume;

    private static bool StaysOnNode(BoundPath path) => path.Stated is { IsLocal: true } or { Place: null, AsksForVolume: false };

    private static bool Contains(MountRecord record, string place) =>
        record.Kind == MountKind.Folder && ProjectPath.Below(record.Source, place) is not null;

    private static bool HasSameKind(MountRecord record, BoundPath path) =>
        !path.IsInCheckout || (record.FileName is null) == (path.Stated.Entry == CheckoutEntry.Folder);

    private static bool HasUserOf(MountRecord record, IEnumerable<PathUse> uses) =>
        uses.Any(use => record.Users.Any(user => (user.Service, user.Target) == (use.Service.Name, use.Mount.Target.TrimEnd('/'))));

    private static string DeviceName(string name) => name + MountEdits.Suffix($"device {name}");

    private static string? FirstSlotOf(MountRecord record) => VolumeMounts.Render(record.Volume!, new(""), "", 1);

    private static string NameOf(string path) => new ProjectPath(path, IsFile: true).FileName;
}
