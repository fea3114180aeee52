using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Scheduling;

/// <summary>Chooses the units of a host's generic resources and devices for one task or container.</summary>
public static class GenericResourcePlan
{
    /// <summary>Returns the units, each named one by its first name; null if a demand cannot be met.</summary>
    /// <param name="offered">The host's resources.</param>
    /// <param name="held">The units that others hold. One that the host does not offer is ignored.</param>
    public static IReadOnlyList<GenericResource>? Assign(
        IReadOnlyList<ResourceDemand> demands, IReadOnlyList<GenericResource> offered, IEnumerable<GenericResource> held)
    {
        var taken = held.ToList();
        var before = taken.Count;

        // A demand for any unit must not take the one that another demand names.
        foreach (var demand in demands.Where(demand => demand.Count != 0).OrderBy(demand => demand.Names.Count == 0))
        {
            if (Take(demand, [.. offered.Where(resource => demand.Accepts(resource.Kind))], taken) is not { } units)
                return null;
            taken.AddRange(units);
        }

        return taken[before..];
    }

    private static List<GenericResource>? Take(ResourceDemand demand, List<GenericResource> offered, List<GenericResource> taken)
    {
        if (demand.Names.Count == 0 && offered is [{ DiscreteResourceSpec: { } pool }, ..])
        {
            var used = taken.Where(unit => unit.Kind == pool.Kind).Sum(unit => unit.DiscreteResourceSpec?.Value ?? 1);
            return demand.Count > 0 && demand.Count <= pool.Value - used ? [GenericResourceText.Discrete(pool.Kind, demand.Count)] : null;
        }

        var units = offered.Select(resource => resource.NamedResourceSpec).OfType<NamedGenericResource>()
            .Select(named => new Unit(named.Kind, named.Value.Split(GenericResourceText.AliasSeparator))).ToList();
        var takenNames = taken.Select(unit => (unit.Kind, Name: unit.NamedResourceSpec?.Value)).ToHashSet();
        var free = units.FindAll(unit => !Array.Exists(unit.Names, name => takenNames.Contains((unit.Kind, name))));
        List<Unit?> chosen = demand.Names.Count > 0 ? [.. demand.Names.Select(name => free.Find(unit => unit.Has(name))).Distinct()]
            : [.. free.Take(demand.Count == DeviceRequest.All ? units.Count : (int)Math.Min(demand.Count, free.Count))];
        var isMet = demand.Names.Count > 0 ? !chosen.Contains(null)
            : chosen.Count == (demand.Count == DeviceRequest.All ? Math.Max(units.Count, 1) : demand.Count);
        return isMet ? chosen.ConvertAll(unit => GenericResourceText.Named(unit!.Kind, unit.Names[0])) : null;
    }

    private sealed record Unit(string Kind, string[] Names)
    {
        internal bool Has(string name) => Names.Contains(name, StringComparer.Ordinal);
    }
}
