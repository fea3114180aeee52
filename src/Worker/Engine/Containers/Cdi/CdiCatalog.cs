using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Worker.Engine.Containers.Cdi;

/// <summary>A CDI file that could be read.</summary>
/// <param name="Priority">The position of its directory: a device in a later one replaces one of the same name.</param>
internal sealed record CdiFile(string Path, int Priority, CdiSpec Spec);

/// <summary>The devices of a host's CDI files at one moment.</summary>
internal sealed class CdiCatalog
{
    private const int MaxListed = 16;

    private readonly List<Entry> devices = [];
    private readonly List<(string Path, string Problem)> conflicts = [];

    internal CdiCatalog(IEnumerable<CdiFile> files)
    {
        foreach (var named in files.SelectMany(file => file.Spec.Devices.Select(device => new Entry(file, device))).GroupBy(e => e.Name))
        {
            var best = named.Where(entry => entry.File.Priority == named.Max(other => other.File.Priority)).ToList();
            if (best.Count == 1)
                devices.Add(best[0]);
            else
                conflicts.Add((best[1].File.Path, $"{best[0].File.Path} defines the device {named.Key} too, so neither is used"));
        }

        // Devices with equal edits are one device with several names. Counted twice, it would go to two tasks.
        Units =
        [
            .. devices.Where(entry => entry.Device.Name != CdiName.All)
                .GroupBy(entry => (entry.Name.Kind, Identity(entry.Device)), entry => entry.Device.Name)
                .Take(GenericResourceValidation.MaxEntries)
                .Select(names => GenericResourceText.Named(names.Key.Kind, string.Join(GenericResourceText.AliasSeparator, names))),
        ];
    }

    internal IEnumerable<CdiName> Names => devices.Select(entry => entry.Name);

    /// <summary>The devices as the scheduler counts them.</summary>
    internal IReadOnlyList<GenericResource> Units { get; }

    internal IReadOnlyList<(string Path, string Problem)> Conflicts => conflicts;

    /// <summary>The edits for a container: those of each file once, and those of each device.</summary>
    /// <exception cref="InvalidContainerException">This host does not have a requested device.</exception>
    internal IReadOnlyList<CdiEdits> Resolve(HostConfig host)
    {
        var names = host.Devices.Select(device => CdiName.Parse(device.PathOnHost)).OfType<CdiName>()
            .Concat(host.DeviceRequests.SelectMany(ResourceDemand.QualifiedNames)).ToList();
        var missing = names.Where(name => Find(name).Count == 0).Select(name => name.ToString()).ToList();
        var demands = host.DeviceRequests.Where(request => ResourceDemand.QualifiedNames(request).Count == 0)
            .SelectMany(ResourceDemand.From).ToList();
        if (GenericResourcePlan.Assign(demands, Units, []) is { } units)
            names.AddRange(units.Select(unit => new CdiName(unit.Kind, unit.ValueText)));
        else
            missing.AddRange(demands.Select(demand => demand.ToString()));
        if (missing.Count > 0)
            throw new InvalidContainerException("HostConfig.DeviceRequests", $"unresolvable CDI devices {string.Join(", ", missing)}: {Known()}");
        var chosen = names.SelectMany(Find).Distinct().ToList();
        return
        [
            .. chosen.Select(entry => entry.File).Distinct().Select(file => file.Spec.ContainerEdits),
            .. chosen.Select(entry => entry.Device.ContainerEdits),
        ];
    }

    /// <summary>A device without edits of its own equals no other.</summary>
    private static string Identity(CdiDevice device) =>
        device.ContainerEdits is { Env.Count: 0, DeviceNodes.Count: 0, Mounts.Count: 0, Hooks.Count: 0 }
            ? device.Name
            : CdiJson.CdiEdits.WriteText(device.ContainerEdits);

    /// <summary><c>all</c> also works for a kind whose files define no device of that name.</summary>
    private List<Entry> Find(CdiName name) => devices.FindAll(entry => entry.Name == name) is [_, ..] exact ? exact
        : devices.FindAll(entry => name.Device == CdiName.All && entry.Name.Kind == name.Kind);

    private string Known() => devices.Count == 0
        ? "the CDI files of this host define no devices; \"orch info\" warns of files that cannot be used"
        : $"this host has {string.Join(", ", Names.Take(MaxListed))}{(devices.Count > MaxListed ? " and more" : "")}";

    private sealed record Entry(CdiFile File, CdiDevice Device)
    {
        internal CdiName Name => new(File.Spec.Kind, Device.Name);
    }
}
