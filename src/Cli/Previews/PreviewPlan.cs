using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Cli.Compose.Parsing;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Previews;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Previews;

/// <summary>
/// Turns production's file into that of a preview. It leaves alone whatever it cannot make the preview's own, and
/// <see cref="PreviewRules"/> then refuses that. A preview's own file comes out as it went in.
/// </summary>
internal sealed class PreviewPlan(PreviewNames names, TimeSpan lifetime)
{
    private readonly PreviewChanges changes = new();

    /// <summary>The step before the parser, which would demand the values of these settings.</summary>
    internal MappingNode RemoveSettings(MappingNode source) => new PreviewSettingsPlan(changes).Plan(source);

    internal ComposeFile Plan(ComposeFile file)
    {
        if (file.IsProtected)
            changes.Drop("protection");
        var paths = file.Paths.ToDictionary(path => path.Key, path => WithOwnData(file, path.Key, path.Value), StringComparer.Ordinal);
        var addresses = new PreviewAddressPlan(names, file);
        var services = new PreviewRoutePlan(names, file, changes).Plan()
            .ConvertAll(service => addresses.Plan(WithOwnMounts(Plan(service), paths), changes));
        return file with
        {
            IsProtected = false, Paths = paths, Services = WithOwnImages(services),
            Networks = [.. file.Networks.Select(Plan)], Volumes = [.. file.Volumes.Select(volume => Plan(volume, file.Volumes))],
            Secrets = [.. file.Secrets.Select(secret => Plan(secret, "secret"))],
            Configs = [.. file.Configs.Select(config => Plan(config, "config"))],
            ExpireAfter = lifetime, PreviewChanges = changes.Describe(names.Stack),
        };
    }

    private ComposeService Plan(ComposeService service)
    {
        if (service.Ports.Count > 0)
            changes.Drop("published ports");
        var resources = service.Resources;
        if (resources?.Reservations is ({ NanoCpus: > 0 } or { MemoryBytes: > 0 }) and var reserved)
        {
            changes.Drop("CPU or memory reservations");
            resources = resources with { Reservations = reserved with { NanoCpus = 0, MemoryBytes = 0 } };
        }

        var container = service.Container;
        foreach (var priority in PreviewPriority.All.Where(priority => priority.IsIn(service.Container)))
        {
            changes.Drop(priority.Key);
            container = priority.Remove(container);
        }

        return service with
        {
            Ports = [], Resources = resources, Container = container,
            ServiceLabels = Without(service.ServiceLabels, label => label == ComposeRules.ContainerNameLabel),
            Networks = [.. service.Networks.Select(one => one with { DriverOpts = Without(one.DriverOpts, KeptAddresses.IsFixedOption) })],
        };
    }

    /// <summary>On a shared network, the preview's services would get the connections to production's services of the same name.</summary>
    private ComposeNetwork Plan(ComposeNetwork network)
    {
        var name = StackConversion.Name(network, names.Stack);
        if (network.Ipam is { Config.Count: > 0 } && network.Driver != MacvlanOptions.Driver)
        {
            changes.Drop("fixed subnets or addresses");
            network = network with { Ipam = null };
        }

        if (names.Owns(name) || name is "host" or "none")
            return network;
        changes.Replace($"network {name}");
        return network with { Name = null, External = false };
    }

    private ComposeVolume Plan(ComposeVolume volume, IReadOnlyList<ComposeVolume> all)
    {
        volume = volume with { Labels = WithoutProtections(volume.Labels) };
        if (volume is not { External: false, Name: { } name } || names.Owns(name))
            return volume;
        changes.Replace($"volume {name}");

        // A template gives each slot its volume, and two keys with one name mean one volume.
        var own = name.Contains("{{", StringComparison.Ordinal) ? name : all.First(other => other.Name == name).Key;
        return volume with { Name = own == volume.Key ? null : names.Prefix + own };
    }

    private ComposePayload Plan(ComposePayload payload, string noun)
    {
        if (payload is not { External: false, Name: { } name } || names.Owns(name))
            return payload;
        changes.Replace($"{noun} {name}");
        return payload with { Name = null };
    }

    /// <summary>A folder of the project would stay a path of the node if the client runs there, in production's own checkout.</summary>
    private static ComposePath WithOwnData(ComposeFile file, string source, ComposePath path)
    {
        var isWritten = file.Services.SelectMany(service => service.Container.Mounts)
            .Any(mount => mount is { Type: "bind", ReadOnly: false } && mount.Source == source);
        if (path.Place is null || !isWritten)
            return path;
        var mode = path.Settings.GetValueOrDefault(VolumeLabels.Data)?.Text == SharedFolderMounts.Mode ? SharedFolderMounts.Mode : "follow";
        var data = new ComposeSetting("data", ComposeNames.Extension, mode, path.At);
        return path with { Settings = new Dictionary<string, ComposeSetting>(StringComparer.Ordinal) { [VolumeLabels.Data] = data } };
    }

    private ComposeService WithOwnMounts(ComposeService service, Dictionary<string, ComposePath> paths)
    {
        return service with { Container = service.Container with { Mounts = [.. service.Container.Mounts.Select(PlanMount)] } };

        Mount PlanMount(Mount mount)
        {
            if (mount.VolumeOptions is { } options)
                return mount with { VolumeOptions = options with { Labels = WithoutProtections(options.Labels) } };
            if (mount is not { Type: "bind", ReadOnly: false, Source: { } source } || !NodePaths.IsOfSystem(source))
                return mount;
            if (paths.GetValueOrDefault(source) is { AsksForVolume: true } || source.EndsWith(".sock", StringComparison.Ordinal))
                return mount; // a socket can be written through a read-only mount too
            changes.Drop($"write access to {source}");
            return mount with { ReadOnly = true };
        }
    }

    /// <summary>A build under production's name would be the image of production's next deploy.</summary>
    private List<ComposeService> WithOwnImages(List<ComposeService> services)
    {
        var renamed = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var service in services.Where(service => service.Build is { Blockers.Count: 0 }))
        {
            var own = $"{StackConversion.NameOf(service, names.Stack).ToLowerInvariant()}:latest";
            foreach (var image in service.Build!.Tags.Prepend(service.Image).OfType<string>().Where(image => !names.Owns(image)))
            {
                changes.Replace($"image {image}");
                renamed.TryAdd(Identify(image), own);
            }
        }

        return services.ConvertAll(service =>
        {
            var image = service.Image is null ? null : renamed.GetValueOrDefault(Identify(service.Image), service.Image);
            return service.Build switch
            {
                null => service with { Image = image },
                { Blockers.Count: > 0 } when image is not null => service with { Image = image, Build = null },
                var build => service with { Image = image, Build = build with { Tags = [] }, Pull = PullPolicy.Build },
            };
        });

        static string Identify(string image) => ImageReference.TryParse(image, out var name, out _) ? name!.Canonical : image;
    }

    private IReadOnlyDictionary<string, string> WithoutProtections(IReadOnlyDictionary<string, string> labels)
    {
        foreach (var label in labels.Keys.Where(IsProtection))
            changes.DropSetting(label[VolumeLabels.Prefix.Length..]);
        return Without(labels, IsProtection);

        static bool IsProtection(string label) => VolumeLabels.IsPolicy(label) && label != VolumeLabels.Data;
    }

    private static Dictionary<string, string> Without(IReadOnlyDictionary<string, string> pairs, Func<string, bool> isRemoved) =>
        pairs.Where(pair => !isRemoved(pair.Key)).ToDictionary(StringComparer.Ordinal);
}
