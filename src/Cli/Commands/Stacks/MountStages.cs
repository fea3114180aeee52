using Orchestrator.Cli.Commands.ProjectFiles;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Cli.Compose.Parsing;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>A stack with what the manager needs to resolve its mounts.</summary>
/// <param name="Deployed">The mounts that the stack has.</param>
internal sealed record MountedStack(StackSpec Spec, StackMounts Deployed, DeployNotices Notices);

/// <summary>The stages of a deploy that describe its mounts, and upload the files that they need.</summary>
internal sealed class MountStages(Invocation call, Project project, DeployOptions options, DeployQuestions questions)
{
    private readonly ComposeFile file = project.File;
    private readonly string stack = project.Stack;
    private readonly StackPathClient cluster = new(call, project.Stack);

    /// <exception cref="CommandException">A mount cannot work.</exception>
    internal async Task<MountedStack> DescribeAsync(PinnedStack pinned, ServiceSelection selection, CancellationToken stop)
    {
        var deployed = await cluster.GetMountsAsync(stop);
        var spec = selection.Apply(pinned.Spec with { Paths = Describe(), DataFrom = options.DataFrom });
        var ofData = await new MissingDataChecks(call, file, stack).RunAsync(spec, deployed, stop);
        ofData.RequireNoProblems();
        spec = spec with { Paths = spec.Paths! with { Images = await ListDeclaredAsync(spec, deployed, pinned, stop) } };
        return new(spec, deployed, ofData);
    }

    /// <exception cref="CommandException">A path cannot be uploaded. Nothing has been sent.</exception>
    internal async Task<MountedStack> UploadAsync(MountedStack described, CancellationToken stop)
    {
        var (spec, deployed, _) = described;
        var (paths, notices) = await SendFilesAsync(spec, deployed, stop);
        return new(spec with { Paths = paths }, deployed, notices);
    }

    /// <summary>Only the image says whether a target that has left the file is one of its volumes. An anonymous one stays.</summary>
    private static bool HasFurtherTargets(ServiceMounts former, ServiceSpec service) => former.Mounts
        .ExceptBy(service.TaskTemplate.ContainerSpec!.Mounts.Select(mount => mount.Target), mount => mount.Target, StringComparer.Ordinal)
        .InContainer().Any(mount => !PathMounts.IsAnonymous(mount));

    /// <summary>The manager pins such a service only if its new task would lose no volume of the image.</summary>
    private static bool MayGetPinned(ServiceMounts former) =>
        former.Mounts.Any(NodePaths.WritesData) && !PlacementGroup.List(former.Mounts).Any();

    private StackPaths Describe()
    {
        var dependencies = file.Services.Where(service => service.RunsBeforeDeploy).SelectMany(service => service.DependsOn)
            .ToLookup(need => need.IsImplied, need => $"{stack}_{need.Service}");
        var named = file.Volumes.Where(volume => volume is { Name: not null } or { External: true });
        return new()
        {
            Sources = [.. file.Paths.Select(path => Describe(path.Key, path.Value)).Select(project.Folder.Inspect)],
            VolumeDefaults = Labels(file.VolumeDefaults),
            Volumes = [.. file.Volumes.Select(volume => StackConversion.Name(volume, stack))],
            FixedVolumes = [.. named.Select(volume => StackConversion.Name(volume, stack))],
            Dialect = file.Dialect?.Value.Name,
            ImpliedDependencies = [.. dependencies[true].Except(dependencies[false], StringComparer.Ordinal)],
        };
    }

    private StatedSource Describe(string key, ComposePath path) => new(key)
    {
        At = path.At.ToString(), Place = path.Place, MayCreate = path.MayCreate, Settings = Labels(path.Settings),
        MovedFrom = path.MovedFrom, IsShared = path.IsShared,
    };

    /// <summary>The settings as a volume's labels, with the full names of their secrets.</summary>
    private Dictionary<string, string> Labels(IReadOnlyDictionary<string, ComposeSetting> settings) => (
        from setting in settings
        let secret = VolumeLabels.NamesSecret(setting.Key) ? file.Secrets.FirstOrDefault(known => known.Key == setting.Value.Text) : null
        select (setting.Key, secret is null ? setting.Value.Text : StackConversion.Name(secret, stack))).ToDictionary();

    private async Task<(StackPaths, DeployNotices)> SendFilesAsync(StackSpec spec, StackMounts deployed, CancellationToken stop)
    {
        var mayTravel = file.Paths.Values.Any(path => path is { Place: not null } or { AsksForVolume: true });
        if (!mayTravel)
            return (spec.Paths!, new());
        var dryRun = await cluster.DryRunAsync(new() { Services = spec.Services, Paths = spec.Paths }, stop);
        var sender = new FolderSender(cluster, project.Folder, file, stack, new([.. spec.Services, .. spec.Paths!.Skipped], file.Paths));
        var (prepared, found) = await sender.PrepareAsync(dryRun.Folders, spec.DataFrom, stop);
        new DeployNotices { Problems = dryRun.Problems }.Add(found).RequireNoProblems();
        sender.OfClones.ForEach(question => questions.Recall(question));
        foreach (var question in sender.Questions)
            await questions.AnswerAsync(question, stop);
        var (held, ofHeld) = ReportHeld(prepared, deployed);
        var sent = new List<SentFolder>();
        foreach (var one in prepared)
        {
            if (await sender.SendAsync(one, options.IsDryRun, stop) is { } folder)
                sent.Add(folder);
        }

        var changed = prepared.Where(one => one.Changes.Count > 0);
        var lines = changed.SelectMany(one => new FolderText(one.Folder).Describe(one.Changes, options.IsDryRun));
        return (spec.Paths with { Sent = sent, HeldBack = held }, found.Add(ofHeld) with { Lines = [.. lines] });
    }

    /// <summary>A deploy names the held changes that the last one has not recorded. A dry run names all of them.</summary>
    private (List<HeldFolder>, DeployNotices) ReportHeld(List<PreparedFolder> prepared, StackMounts deployed)
    {
        var reports = prepared.Select(one => (one.Folder, Report: new HeldBackReport(project.Folder, one)))
            .Where(one => one.Report.Paths.Count > 0).ToList();
        var warnings =
            from one in reports
            let recorded = options.IsDryRun ? null : deployed.Records.FirstOrDefault(record => record.Key == one.Folder.Record.Key)
            from warning in one.Report.Warn(recorded?.HeldBack ?? [], stack)
            select warning;
        var held = reports.ConvertAll(one => new HeldFolder(one.Folder.Place) { Paths = one.Report.Paths });

        // A project without files says nothing about them.
        var kept = deployed.Records.Where(record => project.Folder.IsEmpty && record.HeldBack is not null);
        held.AddRange(kept.Select(record => new HeldFolder(record.Source) { Paths = record.HeldBack! }));
        return (held, DeployNotices.From(warnings, []));
    }

    /// <summary>An image is read only if the deployed mounts do not show its volumes.</summary>
    private async Task<List<DeclaredVolumes>> ListDeclaredAsync(
        StackSpec spec, StackMounts deployed, PinnedStack pinned, CancellationToken stop)
    {
        var read = new Dictionary<string, IReadOnlyList<string>?>(StringComparer.Ordinal);
        var changed = (
            from service in spec.Services
            let image = service.TaskTemplate.ContainerSpec!.Image
            let former = deployed.Services.FirstOrDefault(known => known.Name == service.Name)
            where !service.Mode.IsJob
            where former?.HasVolumesOf(image) != true || HasFurtherTargets(former, service) || MayGetPinned(former)
            select image).ToList();
        await cluster.PrefetchVolumesAsync(changed.Where(IsLookedUp).Except(pinned.Volumes.Keys), stop);
        foreach (var image in changed.Distinct(StringComparer.Ordinal))
            read[image] = pinned.Volumes.GetValueOrDefault(image) ?? await cluster.ListVolumesAsync(image, IsLookedUp(image), stop);
        return [.. read.Where(pair => pair.Value is not null).Select(pair => new DeclaredVolumes(pair.Key) { Targets = pair.Value! })];

        bool IsLookedUp(string image) => options.Tags.AsksRegistries && image.Contains('@', StringComparison.Ordinal);
    }
}
