using Orchestrator.Cli.Compose.Parsing.Services;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>The top-level <c>x-orch</c>.</summary>
internal sealed record StackExtension(DeployFailureAction? OnFailure, bool IsProtected, Dictionary<string, ComposeSetting> Volumes)
{
    internal Dialect? Dialect { get; init; }

    internal bool PinsImages { get; init; }

    /// <summary>That of the services which state none.</summary>
    internal ServicePriority? Priority { get; init; }
}

/// <summary>
/// Parses <c>x-orch</c>, the key under which a file has the settings that Compose lacks. Other tools ignore it, like every key that begins
/// with <c>x-</c>. Here an unknown key below it is an error, as anywhere else.
/// </summary>
internal static class ExtensionParser
{
    /// <summary>The default of <c>on_failure</c> is left out, so that stating it changes no spec.</summary>
    internal static StackExtension ReadStack(MapReader top)
    {
        if (top.Map(ComposeNames.Extension) is not { } map)
            return new(null, IsProtected: false, []);
        var action = map.OneOf("on_failure", "rollback", "pause");
        var dialect = Dialect.Find(map.OneOf("dialect", Dialect.Compose.Name, Dialect.Swarm.Name));
        var pinsImages = map.OneOf("images", "pinned", "follow") == "pinned";
        var priority = ReadPriority(map);
        var isProtected = map.Flag("protected") == true;
        var volumes = VolumeExtensionParser.Read(map, "volumes");
        foreach (var setting in volumes.Where(pair => VolumeLabels.NamesCommand(pair.Key)).Select(pair => pair.Value))
            map.Problems.Add(setting.At, $"{setting.Subject} applies to a single volume: set it in that volume's {ComposeNames.Extension}");
        map.Close();
        return new(action switch { null => null, "pause" => DeployFailureAction.Pause, _ => DeployFailureAction.Rollback }, isProtected, volumes)
        {
            Dialect = dialect, PinsImages = pinsImages, Priority = priority,
        };
    }

    /// <returns>The service with everything that the key sets.</returns>
    internal static ComposeService ReadService(MapReader body, ComposeService service)
    {
        if (body.Map(ComposeNames.Extension) is not { } map)
            return service;
        service = WithMemberSettings(map, service) with
        {
            Routes = RouteParser.Read(map),
            Allow = AllowParser.ReadServices(map),
            Priority = ReadPriority(map),
            Canary = SettingParser.Read(map, CanaryOptions.Table),
            Schedule = SettingParser.Read(map, ScheduleOptions.Table),
            Autoscale = SettingParser.Read(map, AutoscaleOptions.Table),
            Timeout = map.Duration("timeout") ?? TimeSpan.Zero,
        };
        service = map.OneOf("run", ComposeNames.BeforeDeploy, ComposeNames.EveryDeploy, ComposeNames.OnChange) switch
        {
            null => service,
            ComposeNames.BeforeDeploy => AsMigration(body, service),
            var run => service with { RunsAtEveryDeploy = run == ComposeNames.EveryDeploy },
        };
        service = PeerReferences.Read(map, service);
        map.Close();
        return service;
    }

    /// <summary>
    /// The service is a job, and has one attempt unless the file gives it more. The settings of updates are dropped without a word,
    /// because they usually come with an anchor that the job shares with the servers.
    /// </summary>
    private static ComposeService AsMigration(MapReader body, ComposeService service)
    {
        var statesMode = body.Take("deploy") is MappingNode deploy && deploy.Find("mode") is not null;
        var replicas = service.Mode.Replicated?.Replicas ?? 1;
        return service with
        {
            RunsBeforeDeploy = true, UpdateConfig = null, RollbackConfig = null,
            Mode = statesMode ? service.Mode
                : new() { ReplicatedJob = new() { MaxConcurrent = 1, TotalCompletions = Math.Min(replicas, 1) } },
            RestartPolicy = service.RestartPolicy is { MaxAttempts: > 0 } limited ? limited : new() { Condition = RestartCondition.None },
        };
    }

    private static ServicePriority? ReadPriority(MapReader map) => PriorityNames.Parse(map.OneOf("priority", PriorityNames.All));

    private static ComposeService WithMemberSettings(MapReader map, ComposeService service) => service with
    {
        StableAddresses = map.OneOf("addresses", KeptAddresses.Stable, KeptAddresses.Dynamic) == KeptAddresses.Stable,
        Container = HealthCheckParser.ReadReadiness(map) is { } readiness
            ? service.Container with { Orch = (service.Container.Orch ?? new()) with { Readiness = readiness } }
            : service.Container,
    };
}
