using System.Globalization;
using System.Text;
using Orchestrator.Cli.Commands.Services;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Commands.Inspection;

/// <summary>The text of <c>service inspect --pretty</c>, in docker's format.</summary>
internal sealed class ServiceText
{
    private readonly StringBuilder text = new();
    private readonly IReadOnlyDictionary<string, string> networks;
    private readonly DateTimeOffset now;

    private ServiceText(IReadOnlyDictionary<string, string> networks, DateTimeOffset now) => (this.networks, this.now) = (networks, now);

    /// <param name="service">The service, with the defaults of what its spec leaves out.</param>
    /// <param name="networks">The names of networks by their ids. A network that is not there is shown by its id.</param>
    /// <param name="now">The present time.</param>
    internal static string Write(Service service, IReadOnlyDictionary<string, string> networks, DateTimeOffset now)
    {
        var writer = new ServiceText(networks, now);
        writer.Add(service);
        return writer.text.ToString().TrimEnd('\n');
    }

    private void Add(Service service)
    {
        var spec = service.Spec;
        Line($"\nID:\t\t{service.Id}");
        Line($"Name:\t\t{spec.Name}");
        Pairs("Labels:", spec.Labels);
        Line($"Service Mode:\t{Mode(spec.Mode)}");
        if (spec.Mode.ReplicatedJob is { } job)
            Line($" Max Concurrent:\t{job.MaxConcurrent ?? 1}\n Total Completions:\t{job.TotalCompletions ?? job.MaxConcurrent ?? 1}");
        if (service.JobStatus is { LastExecution.Ticks: > 0 } run)
            Line(string.Create(CultureInfo.InvariantCulture, $"JobStatus:\n Last Execution:\t{run.LastExecution:yyyy-MM-dd HH:mm:ss} UTC"));
        Schedule(ScheduleOptions.Effective(spec), service.ScheduleStatus);
        if (spec.Mode.Replicated is not null)
            Line($" Replicas:\t{ReplicaCount.For(service)}");
        foreach (var line in AutoscaleText.Details(service, now))
            Line(line);
        if (service.UpdateStatus is { State: { } state } status)
        {
            Line("UpdateStatus:");
            Line($" State:\t\t{state.ToWireName()}");
            if (status.StartedAt is { } started)
                Line($" Started:\t{Humanized.Ago(started, now)}");
            if (status.CompletedAt is { } completed)
                Line($" Completed:\t{Humanized.Ago(completed, now)}");
            Line($" Message:\t{status.Message}");
        }
        if (service.UpdatesPaused)
            Line("Updates:\tpaused");
        Line("Placement:");
        if (spec.TaskTemplate.ContainerSpec?.Orch?.Placement is { With.Count: > 0 } affinity)
            Line($" With:\t\t[{string.Join(' ', affinity.With)}]");
        if (spec.TaskTemplate.ContainerSpec?.Orch?.Placement is { Apart.Count: > 0 } antiAffinity)
            Line($" Apart:\t\t[{string.Join(' ', antiAffinity.Apart)}]");
        if (spec.TaskTemplate.Placement is { } placement)
        {
            if (placement.Constraints.Count > 0)
                Line($" Constraints:\t[{string.Join(' ', placement.Constraints)}]");
            if (placement.Preferences.Count > 0)
                Line($" Preferences:   [{string.Join(' ', placement.Preferences.Select(p => "spread=" + p.Spread?.SpreadDescriptor))}]");
            if (placement.MaxReplicas > 0)
                Line($" Max Replicas Per Node:   {placement.MaxReplicas}");
        }
        Rollout("UpdateConfig:", "Update", spec.UpdateConfig);
        Rollout("RollbackConfig:", "Rollback", spec.RollbackConfig);
        if (spec.Orch?.Canary is { } canary)
            Block("Canary:", Settings(CanaryOptions.Table.List(canary)));
        Container(spec.TaskTemplate.ContainerSpec ?? new ContainerSpec());
        if (spec.TaskTemplate.LogDriver is { Name.Length: > 0 } log)
        {
            Line($"Log Driver:\n Name:\t\t{log.Name}");
            Block(" LogOpts:", log.Options.OrderBy(o => o.Key, StringComparer.Ordinal).Select(o => $"  {o.Key + ":",-16}{o.Value}"));
        }

        if (spec.TaskTemplate.Resources is not null)
            Line("Resources:");
        Amounts("Reservations", spec.TaskTemplate.Resources?.Reservations);
        Amounts("Limits", spec.TaskTemplate.Resources?.Limits);
        if (spec.TaskTemplate.Networks.Count > 0)
            Line($"Networks: {string.Join(' ', spec.TaskTemplate.Networks.Select(n => networks.GetValueOrDefault(n.Target, n.Target)))} ");
        Line($"Endpoint Mode:\t{spec.EndpointSpec?.Mode ?? "vip"}");
        if (service.Endpoint.Ports.Count > 0)
            Line("Ports:");
        foreach (var port in service.Endpoint.Ports)
            Line($" PublishedPort = {port.PublishedPort}\n  Protocol = {port.Protocol}\n  TargetPort = {port.TargetPort}\n  PublishMode = {port.PublishMode}{(string.IsNullOrEmpty(port.HostIp) ? "" : "\n  HostIp = " + port.HostIp)}{(port.Allow.Count == 0 ? "" : "\n  Allow = " + string.Join(' ', port.Allow))}");
        if (spec.Orch?.Allow is [_, ..] allowed)
            Line($"Allow:\t\t{string.Join(' ', allowed)}");
        Block("Routes:", RouteLabels.Effective(spec, null).Routes.Select(route => $" {route.Host}{route.Path}" + string.Concat(
            RouteText.Options(route).Where(option => option.Key is not ("host" or "path")).Select(o => $"\n  {o.Key} = {o.Value}"))));
        if (spec.Orch is { Priority: not ServicePriority.Normal and var priority })
            Line($"Priority:\t{priority.ToWireName()}");
        if (spec.Orch?.StableAddresses == true)
            Line("Addresses:\tstable");
        Health(" Healthcheck:", spec.TaskTemplate.ContainerSpec?.Healthcheck);
        Health(" Readiness:", spec.TaskTemplate.ContainerSpec?.Orch?.Readiness);
    }

    /// <summary>One line for each key of a setting: <c>canary.max_errors</c> is "Max errors".</summary>
    internal static IEnumerable<string> Settings(IEnumerable<KeyValuePair<string, string>> pairs) =>
        from pair in pairs
        let key = pair.Key.Split('.', 2)[^1].Replace('_', ' ').Replace('.', ' ')
        select $" {(key == "cpu" ? "CPU" : char.ToUpperInvariant(key[0]) + key[1..])}:{(key.Length < 6 ? "\t\t" : "\t")}{pair.Value}";

    private void Schedule(JobSchedule? schedule, ScheduleStatus? status)
    {
        if (schedule is not null)
        {
            Line($"Schedule:\t{schedule.Cron}\n Zone:\t\t{schedule.Zone ?? "UTC"}\n Overlap:\t{schedule.Overlap.ToWireName()}");
            var rest = schedule with { Zone = null, Overlap = default, History = schedule.History ?? JobSchedule.DefaultHistory };
            foreach (var line in Settings(ScheduleOptions.Table.List(rest).Skip(1)))
                Line(line);
        }

        if (status?.Problem is { } problem)
            Line($" Problem:\t{problem}");
        else if (status is { IsPaused: true })
            Line(" Next run:\tnone, the schedule is paused");
        else if (status?.Next is { } next)
            Line($" Next run:\t{ScheduleText.Time(next)}");
        if (status?.LastResult is { } last)
            Line($" Last result:\t{ScheduleText.Describe(last)}");
    }

    private static string Mode(ServiceMode mode) => mode switch
    {
        { Global: not null } => "Global",
        { ReplicatedJob: not null } => "ReplicatedJob",
        { GlobalJob: not null } => "GlobalJob",
        _ => "Replicated",
    };

    private void Rollout(string title, string what, UpdateConfig? config)
    {
        if (config is null)
            return;
        Line(title);
        Line($" Parallelism:\t{config.Parallelism}");
        if (config.Delay > TimeSpan.Zero)
            Line($" Delay:\t\t{Humanized.Span(config.Delay)}");
        Line($" On failure:\t{(string.IsNullOrEmpty(config.FailureAction) ? "pause" : config.FailureAction)}");
        if (config.Monitor > TimeSpan.Zero)
            Line($" Monitoring Period: {Humanized.Span(config.Monitor)}");
        Line(string.Create(CultureInfo.InvariantCulture, $" Max failure ratio: {config.MaxFailureRatio}"));
        Line($" {what + " order:",-19}{(string.IsNullOrEmpty(config.Order) ? "stop-first" : config.Order)}");
    }

    private void Container(ContainerSpec container)
    {
        Line("ContainerSpec:");
        Line($" Image:\t\t{container.Image}");
        if (container.Command.Count > 0)
            Line($" Command:\t{string.Join(' ', container.Command)}");
        if (container.Args.Count > 0)
            Line($" Args:\t\t{string.Join(' ', container.Args)} ");
        if (container.Env.Count > 0)
            Line($" Env:\t\t{string.Join(' ', container.Env)} ");
        if (!string.IsNullOrEmpty(container.Dir))
            Line($" Dir:\t\t{container.Dir}");
        if (container.Init is { } init)
            Line($" Init:\t\t{(init ? "true" : "false")}");
        if (!string.IsNullOrEmpty(container.User))
            Line($" User: {container.User}");
        Host(container.Orch ?? new ContainerExtension());
        if (container.CapabilityAdd.Count + container.CapabilityDrop.Count > 0)
            Line("Capabilities:");
        if (container.CapabilityAdd.Count > 0)
            Line($" Add: {string.Join(", ", container.CapabilityAdd)}");
        if (container.CapabilityDrop.Count > 0)
            Line($" Drop: {string.Join(", ", container.CapabilityDrop)}");
        Block("SysCtls:", container.Sysctls.OrderBy(s => s.Key, StringComparer.Ordinal).Select(s => $" {s.Key}: {s.Value}"));
        Block("Ulimits:", container.Ulimits.Select(u => $" {u.Name}: {u.Soft}:{u.Hard}"));
        Block("Mounts:", container.Mounts.InContainer().Select(
            m => $" Target:\t{m.Target}\n  Source:\t{SourceOf(m)}\n  ReadOnly:\t{(m.ReadOnly ? "true" : "false")}\n  Type:\t\t{m.Type}"));
        Block("Configs:", container.Configs.Select(c => $" Target:\t{c.File?.Name}\n  Source:\t{c.ConfigName}"));
        Block("Secrets:", container.Secrets.Select(s => $" Target:\t{s.File?.Name}\n  Source:\t{s.SecretName}"));
    }

    private static string? SourceOf(Mount mount) =>
        mount.Type == PathMounts.FilesType ? PathMounts.Label(mount, PathMounts.PathLabel) : mount.Source;

    private void Health(string title, HealthConfig? health)
    {
        if (health is not { Test.Count: > 0 })
            return;
        Line(title);
        Line($"  Interval = {Humanized.Span(health.Interval)}");
        Line($"  Retries = {health.Retries}");
        Line($"  StartPeriod =\t{Humanized.Span(health.StartPeriod)}");
        Line($"  Timeout =\t{Humanized.Span(health.Timeout)}");
        Block("  Tests:", health.Test.Select(t => $"\t Test = {t}"));
    }

    private void Host(ContainerExtension own)
    {
        if (own.Privileged)
            Line(" Privileged:\ttrue");
        if (own.Devices.Count > 0)
            Line($" Devices:\t{string.Join(' ', own.Devices.Select(device => device.Format()))}");
        if (own.DeviceRequests.Count > 0)
            Line($" Device Requests:\t{string.Join(", ", own.DeviceRequests.SelectMany(ResourceDemand.From))}");
        if (own.ShmSize > 0)
            Line($" Shm Size:\t{Humanized.BinarySize(own.ShmSize)}");
        foreach (var (name, mode) in new[] { ("IPC", own.IpcMode), ("PID", own.PidMode), ("UTS", own.UtsMode),
            ("Cgroup", own.CgroupnsMode) }
            .Where(m => !string.IsNullOrEmpty(m.Item2)))
            Line($" {name} Mode:\t{mode}");
    }

    private void Amounts(string title, ResourceAmounts? amounts)
    {
        if (amounts is null or { NanoCpus: 0, MemoryBytes: 0, Pids: 0, GenericResources.Count: 0 })
            return;
        Line($" {title}:");
        if (amounts.NanoCpus != 0)
            Line(string.Create(CultureInfo.InvariantCulture, $"  CPU:\t\t{amounts.NanoCpus / 1e9m:0.###}"));
        if (amounts.MemoryBytes != 0)
            Line($"  Memory:\t{Humanized.BinarySize(amounts.MemoryBytes)}");
        if (amounts.Pids != 0)
            Line($"  PIDs:\t\t{amounts.Pids}");
        if (amounts.GenericResources.Count > 0)
            Line($"  Generic:\t{string.Join(' ', amounts.GenericResources.Select(GenericResourceText.Format))}");
    }

    private void Pairs(string title, IReadOnlyDictionary<string, string> pairs)
    {
        if (pairs.Count > 0)
            Line(title);
        foreach (var (key, value) in pairs.OrderBy(p => p.Key, StringComparer.Ordinal))
            Line($" {key}={value}");
    }

    /// <summary>Writes a title and its lines, or nothing if there are no lines.</summary>
    private void Block(string title, IEnumerable<string> lines)
    {
        foreach (var (i, line) in lines.Index())
            Line(i == 0 ? $"{title}\n{line}" : line);
    }

    private void Line(string line) => text.Append(line).Append('\n');
}
