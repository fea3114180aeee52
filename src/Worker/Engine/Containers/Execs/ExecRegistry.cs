namespace Orchestrator.Worker.Engine.Containers.Execs;

/// <summary>The execs of this host by id. An exec is forgotten some minutes after its end, or together with its container.</summary>
internal sealed class ExecRegistry : IDisposable
{
    /// <summary>The time for which an ended exec is kept: at least as long as with Docker.</summary>
    internal static readonly TimeSpan Retention = TimeSpan.FromMinutes(5);

    private readonly Lock guard = new();
    private readonly Dictionary<string, Exec> byId = new(StringComparer.Ordinal);
    private readonly TimeProvider time;
    private readonly ITimer sweeper;

    internal ExecRegistry(TimeProvider time)
    {
        this.time = time;
        sweeper = time.CreateTimer(_ => Sweep(), null, Retention, Retention);
    }

    internal void Add(Exec exec)
    {
        lock (guard)
            byId[exec.Id] = exec;
    }

    internal bool Has(string id)
    {
        lock (guard)
            return byId.ContainsKey(id);
    }

    /// <exception cref="ExecNotFoundException">No exec has this id, or it was forgotten.</exception>
    internal Exec Find(string id)
    {
        lock (guard)
            return byId.TryGetValue(id, out var exec) ? exec : throw new ExecNotFoundException(id);
    }

    /// <summary>The container's execs that have not ended, as inspect shows them; null when there are none.</summary>
    internal IReadOnlyList<string>? ActiveIdsFor(string containerId)
    {
        lock (guard)
        {
            var own = byId.Values.Where(e => e.ContainerId == containerId && e.State.Stage != ExecStage.Ended).Select(e => e.Id)
                .Order(StringComparer.Ordinal).ToList();
            return own.Count == 0 ? null : own;
        }
    }

    /// <summary>With those that have ended.</summary>
    internal List<Exec> ListConsoles(string containerId)
    {
        lock (guard)
            return [.. byId.Values.Where(e => e.IsConsole && e.ContainerId == containerId)];
    }

    internal void Forget(string containerId)
    {
        lock (guard)
        {
            foreach (var exec in byId.Values.Where(e => e.ContainerId == containerId).ToList())
                byId.Remove(exec.Id);
        }
    }

    public void Dispose() => sweeper.Dispose();

    private void Sweep()
    {
        var until = time.GetUtcNow() - Retention;
        lock (guard)
        {
            foreach (var exec in byId.Values.Where(e => e.State.EndedAt <= until).ToList())
                byId.Remove(exec.Id);
        }
    }
}
