using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>Parses what the scheduler counts in units: <c>generic_resources</c>, <c>reservations.devices</c> and <c>gpus</c>.</summary>
internal static class ReservationParser
{
    private const string Gpu = "gpu";

    internal static IReadOnlyList<GenericResource> GenericResources(MapReader reservations)
    {
        const string Key = "generic_resources";
        List<GenericResource> resources = [.. Mappings(reservations, Key).Select(Resource).OfType<GenericResource>()];
        foreach (var problem in GenericResourceValidation.Problems(resources))
            reservations.Problems.Add(reservations.LocationOf(Key) ?? reservations.At, $"{reservations.Subject}.{Key}: {problem}");
        return resources;
    }

    internal static IReadOnlyList<DeviceRequest> Devices(MapReader reservations) =>
        [.. Mappings(reservations, "devices").Select(device => Request(device, [])).OfType<DeviceRequest>()];

    /// <summary>The service's key <c>gpus</c>: <c>all</c>, a number, or a list as below <c>devices</c>.</summary>
    internal static IReadOnlyList<DeviceRequest> Gpus(MapReader body) => body.Take("gpus") switch
    {
        null => [],
        ScalarNode => body.Parse("gpus", Count) is { } count ? [new DeviceRequest { Count = count, Capabilities = [[Gpu]] }] : [],
        _ => [.. Mappings(body, "gpus").Select(device => Request(device, [Gpu])).OfType<DeviceRequest>()],
    };

    private static IEnumerable<MapReader> Mappings(MapReader owner, string key)
    {
        foreach (var item in owner.Items(key))
        {
            if (item is MappingNode map)
                yield return owner.Nested(map, key);
            else
                owner.Wrong(item, key, "a list of mappings");
        }
    }

    private static GenericResource? Resource(MapReader item)
    {
        var (discrete, named) = (item.Map("discrete_resource_spec"), item.Map("named_resource_spec"));
        var resource = new GenericResource
        {
            DiscreteResourceSpec = discrete is null
                ? null
                : new() { Kind = discrete.Text("kind") ?? "", Value = discrete.Integer("value") ?? 0 },
            NamedResourceSpec = named is null ? null : new() { Kind = named.Text("kind") ?? "", Value = named.TextOrNumber("value") ?? "" },
        };
        discrete?.Close();
        named?.Close();
        item.Close();
        if ((discrete is null) != (named is null))
            return (discrete ?? named)!.IsRefused("kind", "value") ? null : resource;
        item.Problems.Add(item.At, $"{item.Subject} needs either discrete_resource_spec or named_resource_spec");
        return null;
    }

    /// <summary>Without a count and IDs, it asks for all devices, as in Compose.</summary>
    private static DeviceRequest? Request(MapReader device, string[] implied)
    {
        var (count, ids) = (device.Parse("count", Count), device.Texts("device_ids"));
        List<string> capabilities = [.. device.Texts("capabilities").Union(implied, StringComparer.Ordinal)];
        var request = new DeviceRequest
        {
            Driver = device.Text("driver") ?? "",
            Count = count ?? (ids.Count > 0 ? 0 : DeviceRequest.All),
            DeviceIds = ids,
            Capabilities = capabilities.Count > 0 ? [capabilities] : [],
        };
        device.Refuse("options", "does not work: a device's CDI file has all of its settings");
        device.Close();
        List<string> problems = count is not null && ids.Count > 0
            ? ["set either count or device_ids"]
            : [.. GenericResourceValidation.Problems(new[] { request })];
        foreach (var problem in problems)
            device.Problems.Add(device.At, $"{device.Subject}: {problem}");
        return problems.Count == 0 ? request : null;
    }

    private static Parsed<long> Count(string text) => text == CdiName.All ? new(DeviceRequest.All, null)
        : long.TryParse(text, System.Globalization.CultureInfo.InvariantCulture, out var count) ? new(count, null)
        : Parsed<long>.Not($"'{text}' is neither a number nor all");
}
