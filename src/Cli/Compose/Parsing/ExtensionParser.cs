using Orchestrator.Cli.Compose.Parsing.Services;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>
/// Parses <c>x-orch</c>, the key under which a file has the settings that Compose lacks. Other tools ignore it, like every key that begins
/// with <c>x-</c>. Here an unknown key below it is an error, as anywhere else.
/// </summary>
internal static class ExtensionParser
{
    internal const string Key = "x-orch";

    /// <returns>The service with everything that the key sets.</returns>
    internal static ComposeService ReadService(MapReader body, ComposeService service)
    {
        if (body.Map(Key) is not { } map)
            return service;
        service = service with { Canary = map.Map("canary") is { } canary ? Canary(canary) : null, Routes = RouteParser.Read(map) };
        service = WithMemberSettings(map, service) with { Schedule = ScheduleParser.Read(map), Autoscale = AutoscaleParser.Read(map) };
        map.Close();
        return service;
    }

    private static ComposeService WithMemberSettings(MapReader map, ComposeService service) => service with
    {
        StableAddresses = map.OneOf("addresses", KeptAddresses.Stable, KeptAddresses.Dynamic) == KeptAddresses.Stable,
        Container = HealthCheckParser.ReadReadiness(map) is { } readiness
            ? service.Container with { Orch = (service.Container.Orch ?? new()) with { Readiness = readiness } }
            : service.Container,
    };

    private static CanaryConfig Canary(MapReader map)
    {
        var canary = new CanaryConfig
        {
            Replicas = map.Count("replicas") ?? 1,
            For = map.Duration("for") ?? TimeSpan.Zero,
            Weight = map.Parse("weight", Percentages.ParseInteger),
            MaxErrorShare = map.Parse("max_errors", Percentages.ParseShare),
        };
        if (canary.Replicas == 0)
            map.Problems.Add(map.Take("replicas")!.At, $"{map.Subject}.replicas must be at least 1: without a canary, leave the key out");
        map.Close();
        return canary;
    }
}
