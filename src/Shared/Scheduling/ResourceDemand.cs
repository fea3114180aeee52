using System.Globalization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Scheduling;

/// <summary>
/// Units that a task needs for itself. Generic resources and requests for devices both become demands, so that one rule counts them.
/// </summary>
/// <param name="Kind">A kind of resource; with <see cref="Classes"/>, only the demand's name in messages and grants.</param>
/// <param name="Count">The number of units, or <see cref="DeviceRequest.All"/>.</param>
public sealed record ResourceDemand(string Kind, long Count)
{
    private const string Gpu = "gpu";

    /// <summary>Capabilities that describe a GPU's driver. Any other one names a class of devices.</summary>
    private static readonly string[] GpuCapabilities = ["compute", "compat32", "graphics", "utility", "video", "display", "nvidia", "amd"];

    /// <summary>The units that it must be; empty: any.</summary>
    public IReadOnlyList<string> Names { get; private init; } = [];

    /// <summary>The classes of CDI devices that will do, such as <c>gpu</c>; empty: only <see cref="Kind"/> does.</summary>
    private IReadOnlyList<string> Classes { get; init; } = [];

    private string Vendor { get; init; } = "";

    public static bool AreIn(TaskSpec spec) =>
        spec.Resources?.Reservations?.GenericResources.Count > 0 || spec.ContainerSpec?.Orch?.DeviceRequests.Count > 0;

    public static IReadOnlyList<ResourceDemand> From(TaskSpec spec) =>
    [
        .. (spec.Resources?.Reservations?.GenericResources ?? []).Select(resource => resource.NamedResourceSpec is { } named
            ? ByNames(named.Kind, [named.Value])
            : new ResourceDemand(resource.Kind, resource.DiscreteResourceSpec?.Value ?? 0)),
        .. (spec.ContainerSpec?.Orch?.DeviceRequests ?? []).SelectMany(From),
    ];

    public static IEnumerable<ResourceDemand> From(DeviceRequest request)
    {
        if (QualifiedNames(request) is [_, ..] qualified)
        {
            return qualified.GroupBy(name => name.Kind, name => name.Device, StringComparer.Ordinal)
                .Select(kind => ByNames(kind.Key, [.. kind]));
        }

        var demand = request.DeviceIds.Count > 0 ? ByNames(request.Driver, request.DeviceIds) : new(request.Driver, request.Count);
        if (CdiName.IsKind(request.Driver))
            return [demand];
        var classes = request.Capabilities.Select(all => ClassesIn(all).FirstOrDefault(Gpu)).DefaultIfEmpty(Gpu)
            .Distinct(StringComparer.Ordinal).ToList();
        var vendor = request.Driver == DeviceRequest.CdiDriver ? "" : request.Driver;
        return [demand with { Kind = string.Join(" or ", classes), Classes = classes, Vendor = vendor }];
    }

    /// <summary>The request's IDs of the form <c>vendor.com/gpu=0</c>.</summary>
    public static IReadOnlyList<CdiName> QualifiedNames(DeviceRequest request) =>
        [.. request.DeviceIds.Select(id => CdiName.Parse(id ?? "")).OfType<CdiName>()];

    /// <summary>The classes of devices that one list of capabilities names.</summary>
    internal static IEnumerable<string> ClassesIn(IReadOnlyList<string>? capabilities) =>
        (capabilities ?? []).Except(GpuCapabilities, StringComparer.Ordinal);

    /// <summary>Whether units of this kind will do. The vendor <c>nvidia</c> stands for <c>nvidia.com</c>.</summary>
    public bool Accepts(string kind) => Classes.Count == 0
        ? kind == Kind
        : kind.Split('/') is [var vendor, var name] && Classes.Contains(name, StringComparer.Ordinal)
            && (Vendor.Length == 0 || vendor == Vendor || vendor.StartsWith(Vendor + ".", StringComparison.Ordinal));

    /// <summary>For messages: <c>2 gpu</c>, <c>gpu 0 and 1</c>, <c>every gpu of nvidia</c>.</summary>
    public override string ToString()
    {
        var kind = Vendor.Length > 0 ? $"{Kind} of {Vendor}" : Kind;
        return Names.Count > 0 ? $"{kind} {string.Join(" and ", Names)}"
            : Count == DeviceRequest.All ? $"every {kind}"
            : string.Create(CultureInfo.InvariantCulture, $"{Count} {kind}");
    }

    private static ResourceDemand ByNames(string kind, IReadOnlyList<string> names) => names.Contains(CdiName.All, StringComparer.Ordinal)
        ? new(kind, DeviceRequest.All)
        : new(kind, names.Count) { Names = [.. names.Distinct(StringComparer.Ordinal)] };
}
