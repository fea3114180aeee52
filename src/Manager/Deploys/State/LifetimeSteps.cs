using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>Makes a new stack a preview, and renews a preview's lifetime with each deploy.</summary>
internal static class LifetimeSteps
{
    /// <param name="wanted">Null keeps the stored lifetime.</param>
    internal static void Renew(Draft draft, string stack, TimeSpan? wanted)
    {
        var stored = draft.State.Lifetimes.GetValueOrDefault(stack);
        if (!draft.Has(ClusterCapabilities.Previews) || (wanted ?? stored?.ExpireAfter) is not { } lifetime)
            return;
        if (stored is null && StackNames.HasServices(draft.State, stack))
            draft.Refuse(RefusalKind.Conflict, $"stack {stack} was made without an expiry, so it cannot get one: use another name");
        else
            draft.Put(StoredKinds.Lifetimes, new StackLifetime(stack, lifetime, draft.At + lifetime));
    }
}
