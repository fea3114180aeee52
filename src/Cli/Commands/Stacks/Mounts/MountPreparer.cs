using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Cli.Compose.Parsing;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Paths;
using Orchestrator.Shared.Model.Paths.Resolution;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Stacks.Mounts;

/// <summary>Adds to a deploy's request what the manager needs to resolve its mounts, and sends the files that they need.</summary>
/// <param name="project">Null: the file does not come from a folder.</param>
internal sealed class MountPreparer(Invocation call, ComposeFile file, string stack, ProjectFolder? project)
{
    private readonly StackPathClient cluster = new(call, stack);

    internal bool IsDryRun { get; init; }

    /// <summary>Whether a registry may be asked for the volumes that an image declares.</summary>
    internal bool AsksRegistries { get; init; } = true;

    /// <summary>The volumes of the images that have been looked up, by the image's name.</summary>
    internal IReadOnlyDictionary<string, IReadOnlyList<string>>? KnownVolumes { get; init; }

    /// <summary>Receives a line for each path that is new or has changed.</summary>
    internal TerminalWriter Output { get; init; } = TerminalWriter.Discard;

    /// <exception cref="CommandException">A path cannot work. Nothing has been sent.</exception>
    internal async Task<StackSpec> PrepareAsync(StackSpec spec, ServiceSelection selection, CancellationToken stop)
    {
        var deployed = await cluster.GetMountsAsync(stop) ?? new() { OutdatedNodes = "the cluster" };
        Demand(OlderClusterPlan.Check(file, deployed));
        Func<string, bool>? exists = call.Client.Address is { Tcp: null, Ssh: null } ? Path.Exists : null;
        await WarnAsync(OlderClusterPlan.Warn(file, deployed, exists));
        spec = selection.Apply(spec with { Paths = Describe() });
        var missing = new MissingDataChecks(call, file, stack);
        await missing.RunAsync(spec, deployed, stop);
        Demand(missing.Problems);
        await WarnAsync(missing.Warnings);
        if (deployed.OutdatedNodes is null)
        {
            spec = spec with { Paths = spec.Paths! with { Images = await ListDeclaredAsync(spec, deployed, stop) } };
            spec = spec with { Paths = spec.Paths with { Sent = await SendFilesAsync(spec, deployed, stop) } };
        }

        if (deployed.ResolvesMounts)
            return spec;
        var resolved = await ResolveForOlderManagerAsync(spec, deployed, stop);
        Demand(resolved.Preview.Problems);
        await WriteAsync(resolved.Lines);
        await call.WarnAsync(resolved.Warnings);
        return resolved.Spec;
    }

    private static void Demand(IEnumerable<string> problems)
    {
        if (problems.ToList() is [_, ..] all)
            throw new CommandException(string.Join('\n', all));
    }

    /// <summary>Only the image says whether a target that has left the file is one of its volumes. An anonymous one stays.</summary>
    private static bool HasFurtherTargets(ServiceMounts former, ServiceSpec service) => former.Mounts
        .ExceptBy(service.TaskTemplate.ContainerSpec!.Mounts.Select(mount => mount.Target), mount => mount.Target, StringComparer.Ordinal)
        .InContainer().Any(mount => !PathMounts.IsAnonymous(mount));

    private StackPaths Describe()
    {
        var dependencies = file.Services.Where(service => service.RunsBeforeDeploy).SelectMany(service => service.DependsOn)
            .ToLookup(need => need.IsImplied, need => $"{stack}_{need.Service}");
        var named = file.Volumes.Where(volume => volume is { Name: not null } or { External: true });
        return new()
        {
            Sources = [.. file.Paths.Select(path => Describe(path.Key, path.Value)).Select(source => project?.Inspect(source) ?? source)],
            VolumeDefaults = Labels(file.VolumeDefaults),
            Volumes = [.. file.Volumes.Select(volume => StackConversion.Name(volume, stack))],
            FixedVolumes = [.. named.Select(volume => StackConversion.Name(volume, stack))],
            Dialect = file.Dialect?.Value.Name, IsDialectStated = file.Dialect is { IsStated: true },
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

    private async Task<List<SentFolder>> SendFilesAsync(StackSpec spec, StackMounts deployed, CancellationToken stop)
    {
        if (project is null || !file.Paths.Values.Any(path => path is { Place: not null } or { AsksForVolume: true }))
            return [];
        var preview = deployed.ResolvesMounts
            ? await cluster.PreviewAsync(new() { Services = spec.Services, Paths = spec.Paths }, stop)
            : (await ResolveForOlderManagerAsync(spec, deployed, stop)).Preview;
        var sender = new FolderSender(cluster, project, file, stack, new([.. spec.Services, .. spec.Paths!.Skipped], file.Paths));
        var prepared = await sender.PrepareAsync(preview.Folders, stop);
        if (spec.DataFrom is { } source)
            sender.ReportUnusedFiles(prepared, source);
        Demand(preview.Problems.Union(sender.Problems, StringComparer.Ordinal));
        var sent = new List<SentFolder>();
        foreach (var one in prepared)
        {
            if (await sender.SendAsync(one, IsDryRun, stop) is { } folder)
                sent.Add(folder);
            if (one.Changes.Count > 0)
                await WriteAsync(new FolderText(one.Folder).Describe(one.Changes, IsDryRun));
        }

        await WarnAsync(sender.Warnings);
        return sent;
    }

    private async Task<MountResolution> ResolveForOlderManagerAsync(StackSpec spec, StackMounts deployed, CancellationToken stop)
    {
        var records = MountRecords.Merge([], deployed.Services, deployed.Volumes);
        var resolver = new MountResolver(stack, spec, deployed with { Records = records });
        return resolver.Resolve(await cluster.AskNodesAsync(resolver.Query ?? new(), stop));
    }

    /// <summary>The deployed image is read only if the new one may have volumes, to tell which of them are new.</summary>
    private async Task<List<DeclaredVolumes>> ListDeclaredAsync(StackSpec spec, StackMounts deployed, CancellationToken stop)
    {
        var read = new Dictionary<string, IReadOnlyList<string>?>(StringComparer.Ordinal);
        var changed = (
            from service in spec.Services
            let image = service.TaskTemplate.ContainerSpec!.Image
            let former = deployed.Services.FirstOrDefault(known => known.Name == service.Name)
            where !service.Mode.IsJob
            where former?.HasVolumesOf(image) != true || HasFurtherTargets(former, service)
            select (Image: image, Former: former)).ToList();
        await cluster.PrefetchVolumesAsync(changed.Select(one => one.Image).Where(IsLookedUp).Except(KnownVolumes?.Keys ?? []), stop);
        foreach (var (image, former) in changed)
        {
            if (await ReadAsync(image) is not [] && former is { HasUnreadImage: false })
                await ReadAsync(former.Image);
        }

        return [.. read.Where(pair => pair.Value is not null).Select(pair => new DeclaredVolumes(pair.Key) { Targets = pair.Value! })];

        async Task<IReadOnlyList<string>?> ReadAsync(string image) =>
            read.TryGetValue(image, out var known)
                ? known
                : read[image] = KnownVolumes?.GetValueOrDefault(image) ?? await cluster.ListVolumesAsync(image, IsLookedUp(image), stop);

        bool IsLookedUp(string image) => AsksRegistries && image.Contains('@', StringComparison.Ordinal);
    }

    private async Task WriteAsync(IEnumerable<string> lines)
    {
        foreach (var line in lines)
            await Output.WriteLineAsync($"{line}");
    }

    private Task WarnAsync(IEnumerable<string> warnings) => call.WarnAsync(warnings.Select(warning => $"WARNING: {warning}"));
}
