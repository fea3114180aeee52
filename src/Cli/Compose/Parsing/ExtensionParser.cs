using Orchestrator.Cli.Compose.Parsing.Services;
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
        service = WithMemberSettings(map, service) with
        {
            Routes = RouteParser.Read(map),
            Canary = SettingParser.Read(map, CanaryOptions.Table),
            Schedule = SettingParser.Read(map, ScheduleOptions.Table),
            Autoscale = SettingParser.Read(map, AutoscaleOptions.Table),
        };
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
}
