using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.ProjectFiles.Resolution;

/// <summary>A deploy's request with the mounts that its services get.</summary>
/// <param name="Records">The sources whose records have something that no mount shows.</param>
internal sealed record MountResolution(StackSpec Spec, MountDryRun DryRun, IReadOnlyList<MountRecord> Records)
{
    /// <summary>Each says what a source or a service has become.</summary>
    public required IReadOnlyList<string> Lines { get; init; }

    public required IReadOnlyList<string> Warnings { get; init; }
    public required IReadOnlyList<StatedSource> Sources { get; init; }

    /// <summary>The services with <see cref="ServiceMounts.HasUnreadImage"/>.</summary>
    public required IReadOnlyList<string> UnreadImages { get; init; }
}

/// <summary>
/// Gives the services of a request the mounts that <see cref="SourcePlan"/> decides on. A manager runs it.
/// </summary>
internal sealed class MountResolver
{
    /// <summary>For the place and the locations of one source, which its record stores.</summary>
    private const int MaxSourceLength = 16 << 10;

    private readonly StackSpec spec;
    private readonly MountContext context;
    private readonly List<ServiceSpec> stated;
    private readonly SourcePlan sources;

    /// <summary>Those of the conversion of the mounts. The other plans return theirs.</summary>
    private readonly MountMessages messages = new();

    public MountResolver(string stack, StackSpec spec, StackMounts deployed)
    {
        (this.spec, context) = (spec, new(stack, spec.Paths ?? new(), deployed));
        stated = [.. spec.Services.Concat(context.Paths.Skipped)];
        sources = new(stated, context);
    }

    /// <summary>Adds the groups that depend on the cluster's nodes and on other stacks, which only a manager knows.</summary>
    public Func<List<ServiceSpec>, PlannedServices> PlanHostGroups { get; init; } = services => new(services, new());

    /// <summary>The paths and volumes that the nodes must inspect, or null when the stack needs no inspection.</summary>
    public PathQuery? Query => sources.Query is not { Paths.Count: 0, Volumes.Count: 0 } ? sources.Query : null;

    /// <summary>The paths that ask for a volume, outermost first. In a preview, every writable folder does.</summary>
    private ILookup<string?, BoundPath> AskingByVolume => field ??= sources.Travelling.Where(path => path.Stated.AsksForVolume)
        .OrderBy(path => path.Place.Length).ToLookup(path => sources.FindVolume(path.Place)?.Place, StringComparer.Ordinal);

    /// <summary>The problems of a request that no stack file gives. It cannot be resolved with any.</summary>
    public static List<Problem> Check(StackSpec spec) =>
    [
        .. from service in spec.Services.Concat(spec.Paths?.Skipped ?? [])
           where service.TaskTemplate.ContainerSpec is null
           select new Problem($"services.{service.Name}.TaskTemplate.ContainerSpec", "it is missing"),
        .. from source in (spec.Paths?.Sources ?? []).Index()
           where source.Item.Locations.Append(source.Item.Place ?? "").Sum(path => path.Length + 1) > MaxSourceLength
           select new Problem($"Paths.Sources[{source.Index}]", $"its place and locations have more than {MaxSourceLength} characters"),
        .. from held in (spec.Paths?.HeldBack ?? []).Index()
           where !held.Item.IsWithinLimits()
           select new Problem($"Paths.HeldBack[{held.Index}]", "it has too many paths, a name that is too long, or an invalid digest"),
    ];

    public MountResolution Resolve(IReadOnlyList<PathReport> reports)
    {
        var (planned, told) = PlanServices(reports);
        var services = planned.GetRange(0, spec.Services.Count);
        var uses = services.SelectMany(one => MountEdits.MountsOf(one).InContainer(), (service, mount) => new PathUse(service, mount))
            .ToLookup(use => PathMounts.Label(use.Mount, PathMounts.PathLabel)?.TrimEnd('/'), StringComparer.Ordinal);
        var folders = sources.Folders.Where(folder => uses.Contains(folder.Place)).Select(folder => Complete(folder, uses[folder.Place]))
            .OrderBy(folder => folder.Place, StringComparer.Ordinal).ToList();
        var ofNodes = sources.OfNodes.Select(path =>
            new MountRecord(MountKind.NodePath, path.Place) { NodePath = path.NodeSource, Locations = path.Stated.Locations });
        var sent = folders.Select(folder => folder.Record with
        {
            Files = FindSent(folder)?.Image ?? folder.Record.Files, Users = [],
            HeldBack = context.Paths.HeldBack?.FirstOrDefault(held => held.Place == folder.Place)?.Paths,
        });
        return new(
            spec with { Services = services, Paths = null },
            new() { Folders = folders, Problems = [.. told.Problems.Distinct(StringComparer.Ordinal)] },
            [.. sent, .. ofNodes, .. sources.Aliases])
        {
            Lines = told.Lines, Sources = context.Paths.Sources,
            Warnings = [.. told.Warnings.Distinct(StringComparer.Ordinal).Select(text => $"WARNING: {text}")],
            UnreadImages = [.. services.Where(one => AnonymousVolumePlan.IsLeftToNodes(one, context)).Select(one => one.Name)],
        };
    }

    /// <summary>Runs the plans in turn, also for the services that the deploy skips.</summary>
    private PlannedServices PlanServices(IReadOnlyList<PathReport> reports)
    {
        var ofSources = sources.Decide(reports);
        var asked = sources.OfNodes.Concat(sources.Travelling).Where(path => sources.Query.Paths.Contains(path.NodeSource));
        if (asked.Any(path => path is { IsDeployedAsBind: false, IsWritable: true }))
        {
            messages.Warnings.AddRange(reports.Where(node => node.Problem is not null)
                .Select(node => $"node {node.Hostname} may have files in the stack's new paths, which are then not used: {node.Problem}"));
        }

        var converted = stated.ConvertAll(service =>
            MountEdits.WithMounts(service, MountEdits.MountsOf(service).SelectMany(mount => Convert(service, mount))));
        var (named, ofNames) = AnonymousVolumePlan.Plan(converted, context);
        var (colocated, ofColocation) = ColocationPlan.Plan(named, context);
        var (grouped, ofHosts) = PlanHostGroups(colocated);
        var (pinned, ofPaths) = NodePathPlan.Plan(grouped, sources.OfNodes, context);
        var (services, ofDefaults) = VolumeDefaultsPlan.Plan(pinned, context);
        var ofReplicas = services.Take(spec.Services.Count).Select(service => ReplicaVolumePlan.Describe(service, pinned, context));
        return new(services, MountMessages.Join([ofSources, messages, ofNames, ofColocation, ofPaths, ofDefaults, .. ofReplicas, ofHosts]));
    }

    /// <summary>The mount of a folder also gets the volumes below it. So all services see the same files, as on one host.</summary>
    private IEnumerable<Mount> Convert(ServiceSpec service, Mount mount)
    {
        if (mount is { Type: "volume", Source.Length: > 0 })
            return [ToNamed(service, mount)];
        if (mount.Type != "bind")
            return [mount];
        if (sources.OfNodes.Find(known => known.Source == mount.Source) is { } ofNode)
            return [NodePathPlan.Convert(ofNode, ofNode.Uses.First(use => use.Service.Name == service.Name && use.Mount == mount))];
        if (sources.Travelling.Find(known => known.Source == mount.Source) is not { } path)
            return [mount];
        var own = sources.FindVolume(path.Place) ?? sources.Folders.First(folder => folder.Place == path.Place);
        var inner = from below in Below(path.Place)
                    let target = $"{mount.Target.TrimEnd('/')}/{below.Inside}"
                    where !MountEdits.MountsOf(service).Any(other => other.Target.TrimEnd('/') == target)
                    select ToMount(below.Volume, "", new(service, mount with { Target = target }), path.Stated);
        return inner.Prepend(ToMount(own, ProjectPath.Below(own.Place, path.Place)!, new(service, mount), path.Stated));
    }

    private Mount ToNamed(ServiceSpec service, Mount mount)
    {
        var alias = sources.Aliases.Find(record => record.Source == mount.Source);
        var isNewName = alias is not null && alias.Volume != mount.Source;
        if (isNewName && !context.Deployed.Records.Any(record => (record.Source, record.Volume) == (alias!.Source, alias.Volume)))
            messages.Lines.Add($"Volume {mount.Source} of {service.Name} has the name {alias!.Volume} in this cluster");
        if (alias?.NodePath is not null)
            mount = mount with { VolumeOptions = (mount.VolumeOptions ?? new()) with { NoCopy = true } };
        return MountEdits.WithLabels(
            mount with { Source = alias?.Volume ?? mount.Source },
            [.. MountContext.Labels(context.FindPath(service, mount)), .. FillLabels(alias)]);
    }

    private Mount ToMount(PlannedFolder folder, string inside, PathUse use, StatedSource source)
    {
        var (record, sent) = (folder.Record, FindSent(folder));
        var kept = sent?.Unaffected.Contains(use.Service.Name) == false ? null : FormerVersion(record, use.Service.Name);
        var image = kept ?? sent?.Image ?? record.Files;
        (string, string?) place = (PathMounts.PathLabel, new ProjectPath(record.Source, record.FileName is not null).ToString());
        var mount = record.Volume is { } name
            ? context.Volume(
                name, use.Mount.Target,
                [place, (PathMounts.FilesLabel, image), .. FillLabels(record), .. MountContext.Labels(WithSettingsOf(folder, source))])
            : context.Volume(image ?? "", use.Mount.Target, place) with { Type = PathMounts.FilesType };

        // A bind mount hides the image's files, so they do not fill the volume.
        var options = mount.VolumeOptions! with { NoCopy = true, Subpath = record.FileName ?? (inside.Length > 0 ? inside : null) };
        return mount with { ReadOnly = use.Mount.ReadOnly, VolumeOptions = options };
    }

    /// <summary>A volume has one set of settings, so those of a part hold for all of it.</summary>
    private StatedSource WithSettingsOf(PlannedFolder folder, StatedSource source)
    {
        var asking = AskingByVolume[folder.Place].ToList();
        if (asking is not [var first, ..])
            return source with { Settings = new Dictionary<string, string>() };
        var reason = $"its data is in the volume {folder.Record.Volume} of {folder.Place}";
        if (first.Place != folder.Place)
            messages.Warnings.Add($"the x-orch of {first.Place} applies to more than that path, because {reason}");
        foreach (var other in asking.Where(path => path.Stated.Settings.Except(first.Stated.Settings).Any()))
            messages.Problems.Add($"{other.Stated.At}: {other.Place} needs the same x-orch as {first.Place}, because {reason}");
        return source with { Settings = first.Stated.Settings };
    }

    private PlannedFolder Complete(PlannedFolder folder, IEnumerable<PathUse> uses)
    {
        var users = uses.Select(use => new MountUser(use.Service.Name, use.Mount.Target)
        {
            Subpath = use.Mount.VolumeOptions?.Subpath ?? "", Files = FormerVersion(folder.Record, use.Service.Name),
        });
        var locations = sources.Travelling.Find(path => path.Place == folder.Place)?.Stated.Locations;
        return folder with
        {
            Record = folder.Record with { Users = [.. users], Locations = locations is [_, ..] ? locations : folder.Record.Locations },
            Excluded = [.. Below(folder.Place).Select(inner => inner.Inside)],
        };
    }

    private static string? FormerVersion(MountRecord record, string service) =>
        record.Users.FirstOrDefault(user => user.Service == service && user.Subpath.Length > 0)?.Files;

    private static IEnumerable<(string, string?)> FillLabels(MountRecord? record) =>
        [(PathMounts.SourceLabel, record?.NodePath), (PathMounts.NodeLabel, record?.Node)];

    private SentFolder? FindSent(PlannedFolder folder) =>
        context.Paths.Sent.FirstOrDefault(sent => (sent.Place, sent.Volume) == (folder.Place, folder.Record.Volume));

    private IEnumerable<(PlannedFolder Volume, string Inside)> Below(string place) =>
        sources.Folders.Where(folder => folder.Record.Volume is not null && ProjectPath.Below(place, folder.Place) is { Length: > 0 })
            .OrderBy(folder => folder.Place, StringComparer.Ordinal).Select(folder => (folder, ProjectPath.Below(place, folder.Place)!));
}
