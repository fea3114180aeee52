using Orchestrator.Cli.Compose.Parsing.Services;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Templates;

namespace Orchestrator.Server.Import.Sources;

/// <summary>
/// Makes a task's container of a Compose container, without the settings that come from its image or from Docker's defaults.
/// </summary>
internal static class ComposeContainerPlan
{
    private const long DefaultShmSize = 64 << 20;

    internal static string SecretName(string project, string path) => $"{project}_{FileName(path)}";

    internal static bool IsShortId(string? text) => text is { Length: 12 } && text.All(char.IsAsciiHexDigitLower);

    /// <param name="differs">Receives the rest of a sentence about the service.</param>
    internal static ContainerSpec Convert(ComposeContainer container, string project, SourceHost host, Action<string> differs)
    {
        var (config, settings, image) = (container.Inspect.Config, container.Inspect.HostConfig, container.Image);
        var (entrypoint, command) = ((config.Entrypoint ?? []).Where(word => word.Length > 0).ToList(), config.Cmd ?? []);
        var keepsEntrypoint = entrypoint.SequenceEqual(image.Entrypoint ?? []);
        if (Unsupported(container).ToList() is [_, ..] keys)
            differs($"loses these settings, which a service cannot have: {string.Join(", ", keys)}");
        var variables = config.Env.Except(image.Env).OrderBy(entry => entry.Split('=')[0], StringComparer.Ordinal).ToList();
        foreach (var entry in variables.Where(entry => TaskTemplates.Escape(entry) != entry))
            differs($"keeps the braces in its variable {entry.Split('=')[0]}: in your file, write {TaskTemplates.Escape("{{")} for {{{{");
        return new()
        {
            Image = config.Image,
            Labels = ComposeLabels.ForStack(
                config.Labels.Where(l => l.Key == ComposeLabels.Project || !image.Labels.Contains(l)).ToDictionary(), project),
            Command = keepsEntrypoint ? [] : entrypoint.Count > 0 ? entrypoint : command,
            Args = (keepsEntrypoint ? command.SequenceEqual(image.Cmd ?? []) : entrypoint.Count == 0) ? [] : command,
            Env = [.. variables.Select(TaskTemplates.Escape)],
            Hostname = IsShortId(config.Hostname) || config.Hostname == host.Name ? null : config.Hostname,
            Dir = Own(config.WorkingDir, image.WorkingDir),
            User = Own(config.User, image.User),
            StopSignal = Own(config.StopSignal, image.StopSignal),
            StopGracePeriod = config.StopTimeout is >= 0 and var seconds ? TimeSpan.FromSeconds(seconds) : null,
            Healthcheck = config.Healthcheck is { } check ? Own(check, image.Healthcheck ?? new()) : null,
            Tty = config.Tty,
            OpenStdin = config.OpenStdin,
            Groups = settings.GroupAdd,
            ReadOnly = settings.ReadonlyRootfs,
            Init = settings.Init,
            OomScoreAdj = settings.OomScoreAdj,
            Sysctls = settings.Sysctls,
            Ulimits = settings.Ulimits,
            CapabilityAdd = [.. settings.CapAdd.Select(CapabilityNames.FullName)],
            CapabilityDrop = [.. settings.CapDrop.Select(CapabilityNames.FullName)],
            Hosts = [.. settings.ExtraHosts.Select(entry => entry.Split([':', '='], 2)).Select(parts => $"{parts[^1]} {parts[0]}")],
            DnsConfig = new() { Nameservers = settings.Dns, Search = settings.DnsSearch, Options = settings.DnsOptions },
            Privileges = Privileges(settings, differs),
            Mounts = [.. Mounts(container, project, host, differs)],
            Secrets = [.. container.Secrets.Keys.Order(StringComparer.Ordinal).Select(path => new SecretReference
            {
                SecretName = SecretName(project, path), File = new() { Name = FileName(path), Mode = 0x124 },
            })],
            Orch = Extension(settings) is { IsEmpty: false } extension ? extension : null,
        };
    }

    internal static ResourceRequirements Resources(HostConfig settings) => new()
    {
        Limits = new()
        {
            MemoryBytes = settings.Memory,
            NanoCpus = settings.CpuQuota > 0
                ? settings.CpuQuota * 1_000_000_000 / (settings.CpuPeriod > 0 ? settings.CpuPeriod : 100_000)
                : settings.NanoCpus,
            Pids = Math.Max(settings.PidsLimit ?? 0, 0),
        },
        Reservations = new() { MemoryBytes = settings.MemoryReservation },
    };

    private static string FileName(string path) => path[(path.LastIndexOf('/') + 1)..];

    private static string? Own(string? value, string? images) => string.IsNullOrEmpty(value) || value == images ? null : value;

    /// <summary>Docker fills in each member of the check from the image's.</summary>
    private static HealthConfig Own(HealthConfig check, HealthConfig images) => new()
    {
        Test = check.Test.SequenceEqual(images.Test) ? [] : check.Test,
        Interval = check.Interval == images.Interval ? default : check.Interval,
        Timeout = check.Timeout == images.Timeout ? default : check.Timeout,
        Retries = check.Retries == images.Retries ? 0 : check.Retries,
        StartPeriod = check.StartPeriod == images.StartPeriod ? default : check.StartPeriod,
        StartInterval = check.StartInterval == images.StartInterval ? default : check.StartInterval,
    };

    private static IEnumerable<string> Unsupported(ComposeContainer container)
    {
        var settings = container.Inspect.HostConfig;
        (string Key, bool IsSet)[] keys =
        [
            ("gpus", container.HasGpus), ("domainname", container.Inspect.Config.Domainname is { Length: > 0 }),
            ("cgroup_parent", settings.CgroupParent is { Length: > 0 }), ("storage_opt", settings.StorageOpt.Count > 0),
            ("pid", settings.PidMode?.StartsWith("container:", StringComparison.Ordinal) == true),
            ("ipc", settings.IpcMode?.StartsWith("container:", StringComparison.Ordinal) == true),
            ("blkio_config", settings.BlkioWeight + settings.BlkioWeightDevice.Count + settings.BlkioDeviceReadBps.Count
                + settings.BlkioDeviceWriteBps.Count + settings.BlkioDeviceReadIops.Count + settings.BlkioDeviceWriteIops.Count > 0),
            ("cpu_rt_runtime", settings.CpuRealtimeRuntime > 0),
        ];
        return keys.Where(key => key.IsSet).Select(key => key.Key);
    }

    private static ContainerExtension Extension(HostConfig settings) => new()
    {
        Privileged = settings.Privileged,
        Devices = settings.Devices,
        DeviceCgroupRules = settings.DeviceCgroupRules,
        ShmSize = settings.ShmSize == DefaultShmSize ? 0 : settings.ShmSize,
        IpcMode = settings.IpcMode is "host" or "none" ? settings.IpcMode : null,
        PidMode = settings.PidMode is "host" ? "host" : null,
        UtsMode = settings.UtsMode is "host" ? "host" : null,
        CpusetCpus = Own(settings.CpusetCpus, null),
        CpuShares = settings.CpuShares,
        MemorySwap = settings.Memory == 0 || settings.MemorySwap == 2 * settings.Memory ? 0 : settings.MemorySwap,
        MemorySwappiness = settings.MemorySwappiness is >= 0 ? settings.MemorySwappiness : null,
        OomKillDisable = settings.OomKillDisable == true,
    };

    private static Privileges Privileges(HostConfig settings, Action<string> differs)
    {
        var privileges = new Privileges { UserNamespace = Own(settings.UsernsMode, null) };
        // Docker adds the label's option to these containers itself, and stores a seccomp profile's text in place of its path.
        var isUnlabelled = settings.Privileged || settings.PidMode == "host";
        foreach (var option in settings.SecurityOpt.Where(option => option != "label=disable" || !isUnlabelled))
        {
            var parsed = SecurityOptions.Add(privileges, option, profile => profile);
            if (parsed.Error is null)
                privileges = parsed.Value;
            else
                differs($"loses a security option: {parsed.Error}");
        }

        return privileges;
    }

    private static IEnumerable<Mount> Mounts(ComposeContainer container, string project, SourceHost host, Action<string> differs)
    {
        var settings = container.Inspect.HostConfig;
        foreach (var point in container.Inspect.Mounts.OrderBy(m => m.Destination, StringComparer.Ordinal))
        {
            var requested = settings.Mounts.FirstOrDefault(m => m.Target == point.Destination);
            var mount = new Mount { Type = point.Type, Target = point.Destination, ReadOnly = !point.Rw };
            if (point.Type == "bind" && !container.Secrets.ContainsKey(point.Destination))
            {
                var options = point.Propagation is "" or "rprivate" ? null : new BindOptions { Propagation = point.Propagation };
                yield return mount with
                {
                    Source = TaskTemplates.Escape(point.Source), Target = TaskTemplates.Escape(point.Destination), BindOptions = options,
                };
            }
            else if (container.VolumeNames.TryGetValue(point.Destination, out var name))
            {
                differs($"gets the volume {name} for its anonymous one at {point.Destination}: write it into your file, "
                    + "or a deploy starts without it");
                yield return mount with { Source = name };
            }
            else if (point.Type == "volume")
            {
                var labels = host.Volumes.FirstOrDefault(v => v.Name == point.Name)?.Labels ?? new VolumeOptions().Labels;
                var options = requested?.VolumeOptions ?? new() { NoCopy = point.Mode.Contains("nocopy", StringComparison.Ordinal) };
                options = options with { Labels = ComposeLabels.ForStack(labels, project) };
                yield return mount with { Source = point.Name, VolumeOptions = options };
            }
        }

        foreach (var mount in settings.Mounts.Where(m => m.Type == "tmpfs"))
            yield return mount;
        foreach (var (target, words) in settings.Tmpfs)
        {
            var (mount, errors) = TmpfsParser.With(new() { Type = "tmpfs", Target = target }, words);
            errors.ForEach(error => differs($"loses an option of its tmpfs {target}: {error}"));
            yield return mount;
        }
    }
}
