using System.Text.RegularExpressions;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>Finds everything in a request that is invalid or not supported yet.</summary>
internal static partial class RequestCheck
{
    /// <param name="config">The container's config, already merged with the image's.</param>
    internal static void Check(ContainerConfig config, HostConfig host, HostFacts facts, List<Problem> problems)
    {
        void Refuse(string field, string message) => problems.Add(new Problem(field, message));

        if ((config.Entrypoint?.Count ?? 0) + (config.Cmd?.Count ?? 0) == 0)
            Refuse("Cmd", "no command specified");
        if (config.Hostname is { Length: > 63 })
            Refuse("Hostname", $"invalid hostname '{config.Hostname}': it has more than 63 characters");
        if (!string.IsNullOrEmpty(config.WorkingDir) && !config.WorkingDir.StartsWith('/'))
            Refuse("WorkingDir", $"the working directory '{config.WorkingDir}' is invalid, it needs to be an absolute path");
        foreach (var variable in config.Env.Where(v => v.Length == 0 || v.StartsWith('=')))
            Refuse("Env", $"invalid environment variable: {variable}");
        if (!string.IsNullOrEmpty(config.StopSignal) && Signals.Parse(config.StopSignal) is null)
            Refuse("StopSignal", $"Invalid signal: {config.StopSignal}");
        foreach (var volume in config.Volumes.Keys.Where(v => !v.StartsWith('/') || MountPlan.Clean(v) == "/"))
            Refuse("Volumes", $"invalid volume '{volume}': it must be an absolute path of the container, and not /");
        problems.AddRange(HealthValidation.Check(config.Healthcheck, "Healthcheck", minimum: "1ms"));
        if (config.NetworkDisabled == true && host.PortBindings.Count > 0)
            Refuse("NetworkDisabled", "a container without network cannot publish ports");

        if (host.ShmSize < 0)
            Refuse("HostConfig.ShmSize", "SHM size can not be less than 0");
        ConsoleSizes.Check(host.ConsoleSize, "HostConfig.ConsoleSize", problems);
        ResourcePlan.Check(host, facts, problems);
        ContainerRestartPlan.Check(host.RestartPolicy, host.AutoRemove, problems);
        HostsFile.Check(host.ExtraHosts, problems);
        problems.AddRange(ResolverValidation.Check("Hostname", config.Hostname));
        problems.AddRange(ResolverValidation.Check("Domainname", config.Domainname));
        problems.AddRange(ResolverValidation.Check("HostConfig.DnsSearch", host.DnsSearch));
        problems.AddRange(ResolverValidation.Check("HostConfig.DnsOptions", host.DnsOptions));
        LogPlan.Check(host.LogConfig, problems);
        ContainerSecurityPlan.Build(host, problems);
        AppArmorPlan.Check(host, facts, problems);
        foreach (var conflict in host.Mounts.Select(BindRecursion.Conflict).OfType<string>())
            Refuse("HostConfig.Mounts", conflict);
        NamespaceModes.Check(config, host, facts, problems);
        DeviceCheck.Check(host, problems);
        foreach (var server in host.Dns.Where(d => !AddressText.TryRead(d, out _)))
            Refuse("HostConfig.Dns", $"invalid DNS server '{server}': it must be an IP address");
        if (config.Labels.ContainsKey(""))
            Refuse("Labels", "invalid label: its name is empty");
        if (host.StorageOpt.Count > 0)
            Refuse("HostConfig.StorageOpt", "storage options are not supported, because orch sets no quotas on the file system of the data root: to limit its size, put the data root on a separate file system");
        if (host.Annotations.Keys.Any(k => k.Length == 0))
            Refuse("HostConfig.Annotations", "invalid Annotations: the empty string is not permitted as an annotation key");
        foreach (var name in host.Sysctls.Keys.Where(name => !IsNamespaced(name, host.NetworkMode)))
            Refuse("HostConfig.Sysctls", $"sysctl '{name}' is not allowed: it does not belong to the container's own namespaces");
        var sharesIpc = host.IpcMode == NamespaceModes.Host || NamespaceModes.ContainerOf(host.IpcMode ?? "") is not null;
        foreach (var name in host.Sysctls.Keys.Where(
            name => sharesIpc && !name.StartsWith("net.", StringComparison.Ordinal) && IsNamespaced(name, host.NetworkMode)))
            Refuse("HostConfig.Sysctls",
                $"sysctl '{name}' is not allowed in the IPC mode {host.IpcMode}: it would also change the host or another container");
    }

    /// <summary>Docker's rule for container names, without the leading slash.</summary>
    internal static void CheckName(string name)
    {
        if (!NamePattern().IsMatch(name))
            throw new InvalidContainerException("name", $"Invalid container name ({name}), only [a-zA-Z0-9][a-zA-Z0-9_.-] are allowed");
    }

    private static bool IsNamespaced(string name, string? networkMode) =>
        SysctlNames.IsNamespaced(name, ownNetwork: networkMode != "host" && NamespaceModes.ContainerOf(networkMode ?? "") is null);

    [GeneratedRegex(@"^[a-zA-Z0-9][a-zA-Z0-9_.-]+\z", RegexOptions.CultureInvariant)]
    private static partial Regex NamePattern();
}
