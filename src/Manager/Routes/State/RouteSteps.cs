using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Routes.State;

/// <summary>Applies the rules of routes, which hold for every command that changes a spec or a setting.</summary>
internal static class RouteSteps
{
    /// <summary>Refuses the entry if it adds a conflict. A turn cannot: the control plane's rollback checks for itself.</summary>
    /// <param name="before">The state before the entry.</param>
    internal static void RefuseConflicts(Draft draft, ClusterState before, Command command)
    {
        if (draft.State.RouteIndex.IsEmpty || !draft.Has(ApplyChanges.Routes) || command is not (CreateService or UpdateService
            or RestoreService or DeployStack or RestoreStack or AdvanceDeploy or UpdateSwarm or SetRegistry or ReplacePayload))
            return;
        foreach (var conflict in RouteChecks.Find(before, draft.State))
        {
            var where = conflict.Service is { } service && command is DeployStack or RestoreStack ? $"services.{service}" : "";
            draft.Refuse(conflict.Kind, conflict.Message, where, conflict.Member, conflict.Route);
        }
    }

    /// <summary>Stock clients and older managers post the swarm's settings back without those of the proxies and of ACME.</summary>
    internal static SwarmSpec KeepSettings(Draft draft, SwarmSpec wanted, SwarmSpec old) => draft.Has(ApplyChanges.Routes)
        ? wanted with
        {
            Proxy = wanted.Proxy is { } proxy ? Keep(draft, proxy, old.Proxy ?? new()) : old.Proxy,
            Acme = wanted.Acme switch { null => old.Acme, { Directory: "" } => null, var acme => Keep(acme, old.Acme ?? new()) },
        }
        : wanted with { Proxy = old.Proxy, Acme = old.Acme };

    internal static void SetMaintenance(Draft draft, SetMaintenance command)
    {
        var (stack, wasOn) = (command.Stack, draft.State.Maintenances.ContainsKey(command.Stack));
        var services = draft.ServiceIndex.InStack(stack).Where(service => !service.PendingDelete).ToList();
        if (!wasOn && services.Count == 0)
            draft.Refuse(RefusalKind.NotFound, $"stack {stack} not found");
        else if (!wasOn && command.IsOn && !services.Exists(service => draft.State.RouteIndex.ByService.ContainsKey(service.Id)))
            draft.Refuse(RefusalKind.Invalid, $"stack {stack} has no route, and only routes show a maintenance page");
        if (wasOn == command.IsOn)
            return;
        if (command.IsOn)
            draft.Put(StoredKinds.Maintenances, new StackMaintenance { Stack = stack, Since = draft.At, Key = command.Key });
        else
            draft.Remove(StoredKinds.Maintenances, stack);
        draft.RecordChange(new ClientAction("stack", command.IsOn ? "maintenance-on" : "maintenance-off", stack, stack));
    }

    /// <summary>An observation is no update, so the service keeps its version and its time.</summary>
    internal static void SetFailingRequests(Draft draft, SetFailingRequests command)
    {
        if (draft.Services.TryGetValue(command.Id, out var service))
            draft.Put(StoredKinds.Services, service with { FailingRequests = command.Failure });
    }

    internal static void SetAddressRecords(Draft draft, SetAddressRecords command)
    {
        foreach (var records in command.Changed)
            draft.Put(StoredKinds.AddressRecords, records);
        foreach (var host in command.Removed.Where(draft.State.AddressRecords.ContainsKey))
            draft.Remove(StoredKinds.AddressRecords, host);
    }

    /// <summary>The names of the services whose routes need this secret or config.</summary>
    internal static IEnumerable<string> Users(Draft draft, StoredPayload stored)
    {
        var (index, name) = (draft.State.RouteIndex, stored.Content.Name);
        if (draft.State.Configs.ContainsKey(stored.Id))
            return index.UsingConfig(name).Select(service => service.Name);
        return draft.Has(ApplyChanges.Routes) && draft.Secrets.ContainsKey(stored.Id)
            ? index.UsingSecret(name).Select(service => service.Name)
            : [];
    }

    /// <summary>A cluster that begins to read Traefik's labels gets the rules that withhold what Traefik may not have served.</summary>
    private static ProxyConfig Keep(Draft draft, ProxyConfig wanted, ProxyConfig old) => wanted with
    {
        Traefik = wanted.Traefik ?? old.Traefik
            ?? (wanted.TraefikLabels && !old.TraefikLabels && draft.Has(ApplyChanges.TraefikOptions) ? new() : null),
        DefaultCertificate = Keep(wanted.DefaultCertificate, old.DefaultCertificate),
        AccessLog = (wanted.AccessLog ?? old.AccessLog) == true ? true : null,
        Dashboard = Keep(wanted.Dashboard, old.Dashboard),
    };

    /// <summary>A hook replaces a provider, and a binding belongs to one authority.</summary>
    private static AcmeConfig Keep(AcmeConfig wanted, AcmeConfig old)
    {
        var (hasProvider, isSame) = (wanted.DnsHook is null && wanted.DnsProvider != "", wanted.Directory == old.Directory);
        return wanted with
        {
            DnsProvider = hasProvider ? Keep(wanted.DnsProvider, old.DnsProvider) : null,
            DnsEnv = Keep(wanted.DnsEnv, hasProvider ? old.DnsEnv : null),
            DnsImage = Keep(wanted.DnsImage, hasProvider ? old.DnsImage : null),
            DnsRecords = Keep(wanted.DnsRecords, old.DnsRecords),
            EabKeyId = Keep(wanted.EabKeyId, isSame ? old.EabKeyId : null),
            EabKey = Keep(wanted.EabKey, isSame ? old.EabKey : null),
        };
    }

    private static string? Keep(string? wanted, string? old) => wanted == "" ? null : wanted ?? old;
}
