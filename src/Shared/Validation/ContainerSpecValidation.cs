using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Templates;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Shared.Validation;

/// <summary>Validation of the container spec in a service's task template.</summary>
internal static class ContainerSpecValidation
{
    private const string Root = "TaskTemplate.ContainerSpec";

    internal static void Check(ProblemCollector found, ContainerSpec spec)
    {
        if (spec.Image.Trim().Length == 0)
            found.Add(Root + ".Image", "image reference must be provided");
        else if (spec.Image.Any(c => char.IsWhiteSpace(c) || char.IsControl(c)))
            found.Add(Root + ".Image", $"'{spec.Image}' is not a valid image reference");
        Program(found, spec.Env, spec.Dir, Root);
        found.When(spec.StopGracePeriod < TimeSpan.Zero, Root + ".StopGracePeriod", "the stop grace period must not be negative");
        found.When(spec.Isolation is not (null or "" or "default"), Root + ".Isolation",
            $"isolation '{spec.Isolation}' is not supported on Linux");
        foreach (var problem in HealthValidation.Check(spec.Healthcheck, Root + ".Healthcheck"))
            found.Add(problem.Where, problem.Message);
        if (spec.Privileges is { } privileges)
            PrivilegesValidation.Check(found, privileges, Root + ".Privileges");
        PayloadValidation.References(found, spec, Root);
        Hooks(found, spec.Hooks?.PostStart ?? [], Root + ".Hooks.PostStart");
        Hooks(found, spec.Hooks?.PreStop ?? [], Root + ".Hooks.PreStop");
        Kernel(found, spec);
        Templates(found, spec);
        found.Add(ResolverValidation.Check(Root + ".Hostname", spec.Hostname));
        found.Add(ResolverValidation.Check(Root + ".Hosts", spec.Hosts.Select(line => line.Replace('\t', ' '))));
        found.Add(ResolverValidation.Check(Root + ".DNSConfig.Search", spec.DnsConfig?.Search ?? []));
        found.Add(ResolverValidation.Check(Root + ".DNSConfig.Options", spec.DnsConfig?.Options ?? []));

        foreach (var mount in spec.Mounts)
            Mount(found, mount);
        foreach (var twice in spec.Mounts.GroupBy(m => m.Target, StringComparer.Ordinal).Where(g => g.Count() > 1))
            found.Add(Root + ".Mounts", $"duplicate mount point: {twice.Key}");
    }

    private static void Program(ProblemCollector found, IReadOnlyList<string> environment, string? directory, string where)
    {
        foreach (var variable in environment)
            found.When(variable.Length == 0 || variable[0] == '=', where + ".Env", $"invalid environment variable: '{variable}'", variable);
        found.When(directory is { Length: > 0 } && directory[0] != '/', where + ".Dir",
            $"working directory '{directory}' must be absolute");
    }

    private static void Hooks(ProblemCollector found, IReadOnlyList<LifecycleHook> hooks, string where)
    {
        foreach (var hook in hooks)
        {
            found.When(hook.Command is [] or ["", ..], where + ".Command", "a hook needs a command");
            Program(found, hook.Env, hook.Dir, where);
        }
    }

    /// <summary>Values that the kernel would refuse on every host. Without this check the task would be rejected again and again.</summary>
    private static void Kernel(ProblemCollector found, ContainerSpec spec)
    {
        foreach (var (names, field) in new[] { (spec.CapabilityAdd, ".CapabilityAdd"), (spec.CapabilityDrop, ".CapabilityDrop") })
        {
            foreach (var name in names.Where(n => !CapabilityNames.IsKnown(CapabilityNames.FullName(n))))
                found.Add(Root + field, $"unknown capability: \"{CapabilityNames.FullName(name)}\"", name);
        }

        foreach (var problem in UlimitValidation.Check(spec.Ulimits))
            found.Add(Root + ".Ulimits", problem);
        foreach (var name in spec.Sysctls.Keys.Where(n => !SysctlNames.IsNamespaced(n, ownNetwork: true)).Order(StringComparer.Ordinal))
            found.Add(Root + ".Sysctls", $"sysctl '{name}' is not allowed: it is a setting of the host, not of the container", name);
        found.When(spec.StopSignal is { Length: > 0 } signal && Signals.Parse(signal) is null, Root + ".StopSignal",
            $"Invalid signal: {spec.StopSignal}");
        found.When(
            spec.OomScoreAdj is < -1000 or > 1000, Root + ".OomScoreAdj",
            $"Invalid value {spec.OomScoreAdj}, range for oom score adj is [-1000, 1000]");
        foreach (var line in spec.Hosts)
        {
            var words = line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
            found.When(
                words.Length < 2 || (words[0] != ContainerSpec.HostGateway && !AddressText.TryRead(words[0], out _)), Root + ".Hosts",
                $"'{line}' is not a line of /etc/hosts: write IP NAME, or {ContainerSpec.HostGateway} NAME for the host that runs the task",
                line);
        }

        foreach (var server in (spec.DnsConfig?.Nameservers ?? []).Where(s => !AddressText.TryRead(s, out _)))
            found.Add(Root + ".DNSConfig.Nameservers", $"'{server}' is not an IP address", server);
    }

    private static void Templates(ProblemCollector found, ContainerSpec spec)
    {
        foreach (var (member, text) in TaskTemplates.TextsOf(spec))
        {
            if (TaskTemplates.Check(text) is { } problem)
                found.Add($"{Root}.{member}", problem);
        }
    }

    private static void Mount(ProblemCollector found, Mount mount)
    {
        const string where = Root + ".Mounts";
        found.When(mount.Target.Length == 0 || mount.Target[0] != '/', where, $"mount target '{mount.Target}' must be an absolute path",
            mount.Target);
        found.When(mount.Target == "/", where, "invalid mount target: the container's root can't be mounted over");
        switch (mount.Type)
        {
            case "bind":
                found.When(
                    mount.Source is not { Length: > 0 } source
                        || source[0] != '/', where, $"bind source '{mount.Source}' must be an absolute path");
                if (BindRecursion.Conflict(mount) is { } conflict)
                    found.Add(where, conflict);
                break;
            case "tmpfs":
                found.When(!string.IsNullOrEmpty(mount.Source), where, $"the tmpfs mount at '{mount.Target}' must not have a source");
                found.When(mount.TmpfsOptions?.SizeBytes < 0, where, $"the tmpfs at '{mount.Target}' has a negative size");
                foreach (var problem in (mount.TmpfsOptions?.Options ?? []).Select(o => TmpfsValidation.Problem(string.Join('=', o)))
                    .OfType<string>())
                    found.Add(where, $"the tmpfs at '{mount.Target}': {problem}");
                break;
            case "volume":
                VolumeMountValidation.Check(found, mount, where);
                break;
            case PathMounts.FilesType:
                VolumeMountValidation.CheckFiles(found, mount, where);
                break;
            case ClusterMounts.Type:
                ClusterVolumeValidation.CheckMount(found, mount, where);
                break;
            default:
                found.Add(where, $"mount type '{mount.Type}' is not supported: use bind, volume, tmpfs or cluster");
                break;
        }
    }
}
