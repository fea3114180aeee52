using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>The mode of each of a container's namespaces: its own, the host's, or another container's.</summary>
internal sealed record NamespaceModes
{
    internal const string Host = "host";
    internal const string Private = "private";
    internal const string Shareable = "shareable";
    internal const string None = "none";
    internal const string Remap = "remap";

    private const string ContainerPrefix = "container:";
    private const string Where = "HostConfig.";

    public required string Pid { get; init; }
    public required string Ipc { get; init; }
    public required string Uts { get; init; }
    public required string Cgroup { get; init; }
    public required string Network { get; init; }

    /// <summary>
    /// Empty: the daemon's setting. <c>host</c>: the host's ids. <c>remap</c>: the daemon's id ranges, and an error if it has none.
    /// </summary>
    public required string User { get; init; }

    internal static NamespaceModes From(HostConfig host) => new()
    {
        Pid = host.PidMode ?? "",
        Ipc = string.IsNullOrEmpty(host.IpcMode) ? Private : host.IpcMode,
        Uts = host.UtsMode ?? "",
        // By default every container has its own cgroup namespace, even a privileged one.
        Cgroup = string.IsNullOrEmpty(host.CgroupnsMode) ? Private : host.CgroupnsMode,
        Network = host.NetworkMode ?? "",
        User = host.UsernsMode ?? "",
    };

    /// <summary>The container of <c>container:REFERENCE</c>.</summary>
    internal static string? ContainerOf(string mode) =>
        mode.StartsWith(ContainerPrefix, StringComparison.Ordinal) && mode.Length > ContainerPrefix.Length
            ? mode[ContainerPrefix.Length..]
            : null;

    /// <summary>
    /// Replaces the names of joined containers by their ids, so that a renamed container is still found.
    /// </summary>
    /// <param name="host">The request's settings.</param>
    /// <param name="find">Finds another container of this host.</param>
    /// <param name="names">Gets the names that were replaced, by their ids.</param>
    internal static HostConfig ById(HostConfig host, Func<string, ContainerSnapshot?> find, Dictionary<string, string> names)
    {
        return host with { NetworkMode = Mode(host.NetworkMode), PidMode = Mode(host.PidMode), IpcMode = Mode(host.IpcMode) };

        string? Mode(string? mode)
        {
            if (ContainerOf(mode ?? "") is not { } reference || find(reference) is not { } other)
                return mode;
            if (reference.TrimStart('/') == other.Container.Name)
                names[other.Id] = other.Container.Name;
            return ContainerPrefix + other.Id;
        }
    }

    /// <summary>The container that a mode of another one names, or the one that has its name since it was removed.</summary>
    internal static ContainerSnapshot? Find(StoredContainer container, string reference, Func<string, ContainerSnapshot?> find) =>
        find(reference) ?? (container.JoinedNames.TryGetValue(reference, out var name) ? find(name) : null);

    /// <summary>Every container that this one joins, with the field that names it.</summary>
    internal IEnumerable<(string Field, string Reference)> Joined() =>
        new[] { ("NetworkMode", Network), ("PidMode", Pid), ("IpcMode", Ipc) }.Select(m => (Where + m.Item1, ContainerOf(m.Item2)!))
            .Where(m => m.Item2 is not null);

    /// <summary>Finds all problems of the modes, with Docker's messages where it has them.</summary>
    internal static void Check(ContainerConfig config, HostConfig host, HostFacts facts, List<Problem> problems)
    {
        void Refuse(bool when, string field, string message)
        {
            if (when)
                problems.Add(new Problem(Where + field, message));
        }

        var modes = From(host);
        Refuse(modes.Network is "container" or ContainerPrefix, "NetworkMode",
            "invalid network mode: invalid container format container:<name|id>");
        Refuse(modes.Pid is not ("" or Host) && ContainerOf(modes.Pid) is null, "PidMode", $"invalid PID mode: {modes.Pid}");
        Refuse(modes.Ipc is not (Private or Shareable or Host or None) && ContainerOf(modes.Ipc) is null, "IpcMode",
            $"invalid IPC mode: {modes.Ipc}");
        Refuse(modes.Uts is not ("" or Host), "UTSMode", $"invalid UTS mode: {modes.Uts}");
        Refuse(modes.Cgroup is not (Private or Host), "CgroupnsMode", $"invalid cgroup namespace mode: {modes.Cgroup}");
        Refuse(modes.User is not ("" or Host or Remap), "UsernsMode",
            $"invalid user namespace mode: {modes.User}: use 'host' or leave it out");
        Refuse(
            modes.User == Remap && facts.Remap is null, "UsernsMode",
            "the container asks for a user namespace, but this daemon has no id ranges for one: start the daemon with --userns-remap");
        Refuse(modes.Uts == Host && !string.IsNullOrEmpty(config.Hostname), "UTSMode", "conflicting options: hostname and the UTS mode");
        Refuse(modes.Uts == Host && !string.IsNullOrEmpty(config.Domainname), "UTSMode",
            "conflicting options: domainname and the UTS mode");
        if (ContainerOf(modes.Network) is not null)
        {
            Refuse(!string.IsNullOrEmpty(config.Hostname) && !config.Labels.ContainsKey(TaskLabels.TaskId), "NetworkMode",
                "conflicting options: hostname and the network mode");
            Refuse(host.Dns.Count + host.DnsOptions.Count + host.DnsSearch.Count > 0, "NetworkMode",
                "conflicting options: dns and the network mode");
            Refuse(host.ExtraHosts.Count > 0, "NetworkMode", "conflicting options: custom host-to-IP mapping and the network mode");
            Refuse(host.PortBindings.Count > 0 || host.PublishAllPorts, "NetworkMode",
                "conflicting options: port publishing and the container type network mode");
        }

        if (facts.RemapOf(modes) is null)
            return;
        Refuse(host.Privileged, "Privileged", "privileged mode is incompatible with user namespaces.  You must run the container in the host namespace when running privileged mode");
        Refuse(modes.Pid == Host, "PidMode", "cannot share the host PID namespace when user namespaces are enabled");
        Refuse(modes.Network == Host, "NetworkMode", "cannot share the host's network namespace when user namespaces are enabled");
        Refuse(modes.Ipc == Host, "IpcMode", "cannot share the host's IPC namespace when user namespaces are enabled");
        Refuse(modes.Uts == Host, "UTSMode", "cannot share the host's UTS namespace when user namespaces are enabled");
        Refuse(modes.Cgroup == Host, "CgroupnsMode", "cannot share the host's cgroup namespace when user namespaces are enabled");
    }
}
