using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Shared.Validation;

/// <summary>Checks the generic resources of nodes and services, and requests for devices.</summary>
public static class GenericResourceValidation
{
    /// <summary>The entries of one list of resources, of requests or of IDs.</summary>
    public const int MaxEntries = 1024;

    private const long MaxCount = 1_000_000_000_000;
    private const int MaxNameLength = 320;

    /// <summary>Every error in a node's resources or in a service's reservations.</summary>
    public static IEnumerable<string> Problems(IReadOnlyList<GenericResource> resources)
    {
        if (resources.Count > MaxEntries)
            return [$"there are {resources.Count} resources, and the limit is {MaxEntries}"];
        return resources.Select(Problem).OfType<string>().Concat(
            from kind in resources.GroupBy(resource => resource.Kind, StringComparer.Ordinal)
            let problem = kind.Count() > 1 && kind.Any(resource => resource.DiscreteResourceSpec is not null)
                ? $"'{kind.Key}' is given more than once: a kind has either one number, or names"
                : kind.DistinctBy(resource => resource.ValueText, StringComparer.Ordinal).Count() < kind.Count()
                    ? $"'{kind.Key}' has the same name twice"
                    : null
            where problem is not null
            select problem);
    }

    /// <summary>Every error in the requests. Only a host knows whether it has the devices.</summary>
    public static IEnumerable<string> Problems(IReadOnlyList<DeviceRequest> requests) =>
        requests.Count > MaxEntries || requests.Any(request => request.DeviceIds.Count > MaxEntries)
            ? [$"there are more than {MaxEntries} requests or device IDs"]
            : requests.SelectMany(RequestProblems);

    private static string? Problem(GenericResource resource) => resource switch
    {
        _ when (resource.NamedResourceSpec is null) == (resource.DiscreteResourceSpec is null) =>
            "a resource needs either NamedResourceSpec or DiscreteResourceSpec",
        _ when !IsName(resource.Kind) => $"'{resource.Kind}' is not a kind of resource, such as gpu",
        { DiscreteResourceSpec.Value: < 1 or > MaxCount } => $"the number of '{resource.Kind}' must be from 1 to {MaxCount}",
        { NamedResourceSpec.Value: var name } when !IsName(name) => $"'{name}' is not a name of a unit of '{resource.Kind}'",
        _ => null,
    };

    private static IEnumerable<string> RequestProblems(DeviceRequest request)
    {
        var qualified = ResourceDemand.QualifiedNames(request).Count;
        if (request.Count is < DeviceRequest.All or > MaxEntries)
            yield return $"the count of devices must be all (-1) or at most {MaxEntries}, not {request.Count}";
        if (request.Count != 0 && request.DeviceIds.Count > 0)
            yield return "cannot set both Count and DeviceIDs on device request";
        if (request.Options.Count > 0)
            yield return "options cannot be used: a device's CDI file has all of its settings";
        if (request.Driver.Length > 0 && !IsName(request.Driver))
            yield return $"'{request.Driver}' is not a driver: write a vendor such as nvidia, or a kind such as nvidia.com/gpu";
        foreach (var id in request.DeviceIds.Where(id => qualified > 0 ? CdiName.Parse(id ?? "") is null : !CdiName.IsDevice(id ?? "")))
            yield return $"'{id}' is not a device's ID: write all IDs of a request like 0, or all like vendor.com/gpu=0";
        foreach (var all in request.Capabilities.Where(all => all is null || !all.All(IsName) || ResourceDemand.ClassesIn(all).Count() > 1))
            yield return $"no device has the capabilities [{string.Join(", ", all ?? [])}]: name one class of devices, such as gpu";
        if (qualified == 0 && request.Capabilities.Count == 0 && request.Driver is "" or DeviceRequest.CdiDriver)
            yield return "a request for devices needs a capability such as gpu, a driver, or IDs such as vendor.com/gpu=0";
    }

    /// <summary>Names become parts of variables and of lists.</summary>
    private static bool IsName(string? text) => text is { Length: > 0 and <= MaxNameLength }
        && !text.Any(c => char.IsControl(c) || c is '=' or ',' or GenericResourceText.AliasSeparator);
}
