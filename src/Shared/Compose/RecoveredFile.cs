using System.Text;
using System.Text.Unicode;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Templates;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Shared.Compose;

/// <summary>
/// The stack file of a stack that runs, made from what the cluster knows. The cluster keeps no files, and stock clients send none. A deploy
/// of this file changes nothing.
/// </summary>
/// <remarks>Secrets become external ones unless a stored variable has their data, because nobody can read it.</remarks>
public sealed class RecoveredFile(StackSpec spec, string stack, Func<string, string?> networkName)
{
    private readonly SortedDictionary<string, YamlMap> networks = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, YamlMap> volumes = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> volumeKeys = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, YamlMap> secrets = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, YamlMap> configs = new(StringComparer.Ordinal);

    /// <param name="networkName">The name of a network by its id; null if there is no such network.</param>
    /// <param name="variableOf">The stored variable that has a secret's data; null if there is none.</param>
    public static MappingNode Build(
        StackSpec spec, string stack, Func<string, string?> networkName, Func<SecretSpec, string?>? variableOf = null) =>
        new RecoveredFile(spec, stack, networkName) { VariableOf = variableOf }.BuildDocument().Node;

    /// <summary>The image as the file named it, unless the service was given another one since.</summary>
    public static string ImageOf(ServiceSpec service)
    {
        var named = service.Labels.GetValueOrDefault(StackSpec.ImageLabel) ?? "";
        var image = service.TaskTemplate.ContainerSpec?.Image ?? "";
        var bare = image.Split('@')[0];
        return named.Length > 0 && (named == image || named == bare || $"{named}:latest" == bare) ? named : image;
    }

    /// <summary>Null unless a deploy has given all services the same one.</summary>
    internal Dialect? Dialect { get; } =
        spec.Services.Select(service => Dialect.FromLabels(service.Labels)).Distinct().ToList() is [var only] ? only : null;

    internal bool RollsBack => spec.OnFailure == DeployFailureAction.Rollback;

    private Func<SecretSpec, string?>? VariableOf { get; init; }

    /// <summary>A name as the file has it: without the stack's prefix.</summary>
    internal string Key(string name) =>
        name.StartsWith(stack + "_", StringComparison.Ordinal) && name.Length > stack.Length + 1 ? name[(stack.Length + 1)..] : name;

    /// <summary>A service of another stack keeps its full name.</summary>
    internal string Service(string name) => spec.Services.Any(service => service.Name == name) ? Key(name) : name;

    internal static IEnumerable<KeyValuePair<string, string>> Own(IReadOnlyDictionary<string, string> labels) =>
        labels.Where(l => l.Key is not (StackSpec.NamespaceLabel or StackSpec.ImageLabel or StackSpec.BuildLabel));

    private YamlMap BuildDocument()
    {
        var services = new YamlMap();
        foreach (var service in spec.Services.OrderBy(s => s.Name, StringComparer.Ordinal))
            services.Add(Key(service.Name), new RecoveredService(service, this).Write().Node);
        foreach (var config in spec.Configs)
            Config(config.Name);
        if (networks.TryGetValue("default", out var usual) && usual.IsEmpty)
            networks.Remove("default"); // every stack has it
        var own = new YamlMap().Add("dialect", Dialect?.Name).Add("on_failure", spec.OnFailure?.ToWireName())
            .Add("protected", spec.IsProtected == true);
        return new YamlMap().Add(ComposeNames.Extension, own)
            .Add("services", services).Add("networks", All(networks)).Add("volumes", Volumes)
            .Add("configs", All(configs)).Add("secrets", All(secrets));
    }

    private static YamlMap All(SortedDictionary<string, YamlMap> parts) =>
        parts.Aggregate(new YamlMap(), (map, part) => map.Add(part.Key, part.Value.Node));

    /// <summary>Adds a network to the file, and returns its key there.</summary>
    /// <param name="target">The network's id or name.</param>
    internal string Network(string target)
    {
        var name = networkName(target) ?? target;
        var own = spec.Networks.FirstOrDefault(n => n.Name == name);
        var key = own is null ? name : Key(name);
        if (networks.ContainsKey(key))
            return key;
        networks[key] = own is null ? External(key, name) : new YamlMap()
            .Add("name", key == name ? name : null)
            .Add("driver", own.Driver == "overlay" ? null : own.Driver)
            .Add("driver_opts", own.Options.Where(o => o.Key != "com.docker.network.driver.overlay.vxlanid_list"))
            .Add("internal", own.Internal).Add("attachable", own.Attachable)
            .AddDisabled("enable_ipv4", own.EnableIpv4 == false)
            .Add("enable_ipv6", own.EnableIpv6 == true)
            .Add("ipam", Ipam(own.Ipam))
            .Add("labels", Own(own.Labels).Where(label => label.Key != Dialect.Label));
        return key;
    }

    private static YamlMap Ipam(Ipam? ipam) => new YamlMap()
        .Add("driver", ipam?.Driver is "default" ? null : ipam?.Driver)
        .Add("config", YamlMap.List((ipam?.Config ?? []).Select(c => new YamlMap()
            .Add("subnet", c.Subnet).Add("gateway", c.Gateway).Add("ip_range", c.IpRange)
                .Add("aux_addresses", c.AuxiliaryAddresses).Node)));

    /// <summary>The top-level <c>volumes</c> of the services that were written so far.</summary>
    internal YamlMap Volumes => All(volumes);

    /// <summary>Adds the volume of a mount to the file, and returns its key there.</summary>
    internal string Volume(Mount mount)
    {
        var (name, options) = (mount.Source!, mount.VolumeOptions);
        var isOwn = options?.Labels.GetValueOrDefault(StackSpec.NamespaceLabel) == stack;
        if (volumeKeys.TryGetValue(name, out var key))
            return key;
        volumeKeys[name] = key = FreeVolumeKey(isOwn ? Key(name) : name);
        var extension = RecoveredSettings.Volume(mount, this);
        var volume = !isOwn ? External(key, name) : new YamlMap()
            .Add("name", name == $"{stack}_{key}" ? null : name)
            .Add("driver", options!.DriverConfig?.Name is "local" ? null : options.DriverConfig?.Name)
            .Add("driver_opts", options.DriverConfig?.Options)
            .Add("labels", Own(options.Labels).Where(label => label.Key != PathMounts.SharedLabel)
                .Where(label => extension.IsEmpty || !VolumeLabels.IsPolicy(label.Key)));
        volumes[key] = volume.Add(ComposeNames.Extension, extension);
        return key;
    }

    /// <summary>A name may be a template, which a key cannot be.</summary>
    private string FreeVolumeKey(string name)
    {
        if (!ComposeNames.IsValid(name))
        {
            var text = TaskPlaceholders.Find(name).Reverse().Aggregate(name, (rest, found) => rest[..found.Start] + rest[found.End..]);
            name = text.Trim('-', '_', '.') is var plain && ComposeNames.IsValid(plain) ? plain : "volume";
        }

        return Enumerable.Range(1, int.MaxValue).Select(n => n == 1 ? name : $"{name}-{n}").First(key => !volumes.ContainsKey(key));
    }

    internal string Secret(string name)
    {
        var key = Key(name);
        var own = spec.Secrets.FirstOrDefault(s => s.Name == name);
        var ownName = key == name ? name : null;
        secrets.TryAdd(key, own is null || VariableOf?.Invoke(own) is not { } variable ? External(key, name) : new YamlMap()
            .Add("name", ownName)
            .Add("environment", variable)
            .Add("template_driver", own.Templating?.Name)
            .Add("labels", Own(own.Labels)));
        return key;
    }

    /// <summary>Adds a config to the file, and returns its key there. Data that is not text stays in the cluster.</summary>
    internal string Config(string name)
    {
        var own = spec.Configs.FirstOrDefault(c => c.Name == name);
        var key = Key(name);
        configs.TryAdd(key,
            own?.Data is not { Length: > 0 } data || !Utf8.IsValid(data) || data.Contains((byte)0) ? External(key, name) : new YamlMap()
            .Add("name", key == name ? name : null)
            .Add("content", YamlMap.Text(Encoding.UTF8.GetString(data)))
            .Add("template_driver", own.Templating?.Name)
            .Add("labels", Own(own.Labels)));
        return key;
    }

    private static YamlMap External(string key, string name) =>
        new YamlMap().Add("external", isSet: true).Add("name", key == name ? null : name);
}
