using System.Collections.Immutable;
using System.Text.Json;
using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Drivers;

/// <summary>Keeps the <see cref="PluginHold"/>s, each in a file of its own. Any thread may use this object.</summary>
internal sealed class PluginHoldStore(string folder, CorruptRecordStore unreadable)
{
    private readonly Lock guard = new();
    private readonly Dictionary<string, PluginHold> holds = new(StringComparer.Ordinal);

    /// <summary>The IDs of holds that the plugins have to be asked to release.</summary>
    private readonly HashSet<string> unused = new(StringComparer.Ordinal);

    /// <summary>Returns what plugins hold for a network or an endpoint; null: no plugin holds anything.</summary>
    internal PluginHold? Find(string? id)
    {
        lock (guard)
            return id is null ? null : holds.GetValueOrDefault(id);
    }

    /// <summary>The holds that are in use.</summary>
    internal ImmutableArray<PluginHold> InUse
    {
        get
        {
            lock (guard)
                return [.. holds.Values.Where(hold => !unused.Contains(hold.Id))];
        }
    }

    /// <summary>The names of the plugins that connect containers.</summary>
    internal ImmutableArray<string> Drivers =>
        [.. InUse.Where(hold => hold.IsNetwork).Select(hold => hold.Driver).OfType<string>().Distinct(StringComparer.Ordinal)];

    /// <summary>The holds that nothing uses any more, and no caller of <see cref="Take"/> deals with.</summary>
    internal ImmutableArray<PluginHold> Unused
    {
        get
        {
            lock (guard)
                return [.. unused.Select(id => holds[id])];
        }
    }

    internal void Keep(PluginHold hold)
    {
        lock (guard)
        {
            Directory.CreateDirectory(folder);
            AtomicFile.Replace(PathOf(hold.Id), NetworkJson.PluginHold.Write(hold));
            holds[hold.Id] = hold;
        }
    }

    /// <summary>Records that nothing uses the hold any more.</summary>
    internal void MarkUnused(string id)
    {
        lock (guard)
        {
            if (holds.ContainsKey(id))
                unused.Add(id);
        }
    }

    /// <summary>Takes an unused hold, so that only one caller asks the plugins to release it. Null: another has taken it.</summary>
    internal PluginHold? Take(string id)
    {
        lock (guard)
            return unused.Remove(id) ? holds[id] : null;
    }

    internal void Forget(string id)
    {
        lock (guard)
        {
            holds.Remove(id);
            unused.Remove(id);
            File.Delete(PathOf(id));
        }
    }

    /// <summary>Reads the holds of an earlier daemon. Those that nothing uses are marked as unused.</summary>
    internal void Recover(Func<PluginHold, bool> isUsed)
    {
        if (!Directory.Exists(folder))
            return;
        foreach (var path in Directory.GetFiles(folder, "*.json"))
        {
            if (Read(path) is not { } hold)
                continue;
            lock (guard)
            {
                holds[hold.Id] = hold;
                if (!isUsed(hold))
                    unused.Add(hold.Id);
            }
        }
    }

    private string PathOf(string id) => Path.Combine(folder, id + ".json");

    private PluginHold? Read(string path)
    {
        try
        {
            return NetworkJson.PluginHold.Read(File.ReadAllBytes(path))
                ?? throw new JsonException("it is empty");
        }
        catch (Exception damage) when (!LoopWork.EndsProcess(damage))
        {
            unreadable.Move(path, $"what plugins hold for network or endpoint {Path.GetFileNameWithoutExtension(path)}", damage.Message);
            return null;
        }
    }
}
