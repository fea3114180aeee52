using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.State.Apply;

/// <summary>Applies the commands that create, update, roll back and remove services.</summary>
internal static class ServiceSteps
{
    internal static void Create(Draft draft, CreateService command)
    {
        var spec = SpecReferences.Resolve(draft, command.Spec, "");
        RefuseTakenName(draft, command.Id, spec, "");
        RefuseTakenPorts(draft, command.Id, spec, "");
        if (draft.Refused is not null)
            return;
        Put(draft, command.Id, spec);
        LoginSteps.Set(draft, command.Id, command.Registry);
        DependencySteps.Refuse(draft, spec, "");
    }

    internal static void Update(Draft draft, UpdateService command)
    {
        if (!draft.Services.TryGetValue(command.Id, out var service) || service.PendingDelete)
        {
            draft.Refuse(RefusalKind.NotFound, $"service {command.Id} not found");
            return;
        }

        if (service.Version.Index != command.Version)
        {
            draft.Refuse(RefusalKind.OutOfSequence,
                $"update out of sequence: service {service.Spec.Name} is at version {service.Version.Index}, not {command.Version}");
            return;
        }

        if (command.Rollback)
        {
            if (service.PreviousSpec is not { } previous)
            {
                draft.Refuse(RefusalKind.Invalid, $"service {service.Spec.Name} does not have a previous spec");
                return;
            }

            RefuseTakenPorts(draft, service.Id, previous, "");
            if (previous.TaskTemplate.ContainerSpec is { } container)
                PayloadSteps.Resolve(draft, container, "");
            if (draft.Refused is not null)
                return;
            Replace(draft, service, previous, UpdateSteps.ManualRollback(draft));
            LoginSteps.RollBack(draft, service);
            return;
        }

        // A client that does not know orch's extensions sends a spec without them.
        var spec = SpecReferences.Resolve(draft, KeepOwn(command.Spec, service.Spec), "");
        if (draft.Has(ApplyChanges.EquivalentSpecs))
            spec = SpecEquivalence.KeepPlatforms(spec, service.Spec);
        RefuseChangedIdentity(draft, service, spec, "");
        RefuseTakenPorts(draft, service.Id, spec, "");
        if (draft.Refused is not null)
            return;
        LoginSteps.Update(draft, service, spec);
        Replace(draft, service, spec, status: null);
        LoginSteps.Set(draft, service.Id, command.Registry);
        DependencySteps.Refuse(draft, spec, "");
    }

    internal static void Remove(Draft draft, RemoveService command)
    {
        if (!draft.Services.TryGetValue(command.Id, out var service) || service.PendingDelete)
            draft.Refuse(RefusalKind.NotFound, $"service {command.Id} not found");
        else
            draft.Put(service with { PendingDelete = true });
    }

    /// <summary>Keeps settings that the Engine API has no field for: stock clients drop them when they send a spec back.</summary>
    internal static ServiceSpec KeepOwn(ServiceSpec spec, ServiceSpec old)
    {
        spec = spec with { Orch = spec.Orch ?? old.Orch, EndpointSpec = KeepAddresses(spec.EndpointSpec, old.EndpointSpec?.Ports ?? []) };
        if (spec.TaskTemplate.ContainerSpec is not { } container || old.TaskTemplate.ContainerSpec is not { } before)
            return spec;
        container = container with { Hooks = container.Hooks ?? before.Hooks, Orch = container.Orch ?? before.Orch };
        if (before.Privileges?.UserNamespace is { } users && container.Privileges is null or { UserNamespace: null })
            container = container with { Privileges = (container.Privileges ?? new Privileges()) with { UserNamespace = users } };
        return spec with { TaskTemplate = spec.TaskTemplate with { ContainerSpec = container } };
    }

    private static EndpointSpec? KeepAddresses(EndpointSpec? endpoint, IReadOnlyList<PortConfig> old)
    {
        var bound = old.Where(p => p.HostIp is not null || p.Allow.Count > 0)
            .GroupBy(p => (p.PublishedPort, p.TargetPort, p.Protocol, p.PublishMode))
            .ToDictionary(g => g.Key, g => new Queue<PortConfig>(g));
        if (endpoint is null || bound.Count == 0)
            return endpoint;
        var ports = new List<PortConfig>();
        foreach (var port in endpoint.Ports)
        {
            // The same port can be published on several addresses: each entry gets one of them back.
            var left = port is { HostIp: null, Allow.Count: 0 }
                ? bound.GetValueOrDefault((port.PublishedPort, port.TargetPort, port.Protocol, port.PublishMode))
                : null;
            ports.Add(left is not null && left.TryDequeue(out var kept) ? port with { HostIp = kept.HostIp, Allow = kept.Allow } : port);
        }

        return endpoint with { Ports = ports };
    }

    internal static void SetUpdateStatus(Draft draft, SetUpdateStatus command)
    {
        if (Current(draft, command.Id, command.SpecVersion) is not { } service)
            return;
        if (command.Status.IsCompleted && service.FormerPorts is not null)
            service = service with { FormerPorts = FormerTargets.AfterUpdate(service, draft.Tasks.OfService(service.Id)) };
        draft.Record(service with { UpdateStatus = UpdateSteps.KeepPromotion(service.UpdateStatus, command.Status) });
    }

    internal static void RollBack(Draft draft, RollBackService command)
    {
        if (Current(draft, command.Id, command.SpecVersion) is { PreviousSpec: { } previous } service
            && !(draft.Has(ApplyChanges.Routes) && RouteChecks.FindRollbackProblem(draft.State, service) is not null))
        {
            draft.Put(service with
            {
                Spec = previous,
                PreviousSpec = null,
                FormerPorts = FormerPorts(draft, service, previous),
                SpecVersion = draft.Version,
                UpdateStatus = new() { State = UpdateState.RollbackStarted, StartedAt = draft.At, Message = command.Message },
            });
            LoginSteps.RollBack(draft, service);
        }
    }

    internal static void SetPorts(Draft draft, SetServicePorts command)
    {
        if (draft.Services.TryGetValue(command.Id, out var service) && !service.PendingDelete)
            draft.Record(service with { Endpoint = service.Endpoint with { Spec = command.Spec, Ports = command.Ports } });
    }

    internal static void SetAddresses(Draft draft, SetVirtualAddresses command)
    {
        if (draft.Services.TryGetValue(command.Id, out var service) && !service.PendingDelete)
            draft.Record(service with { Endpoint = service.Endpoint with { VirtualIps = command.Addresses } });
    }

    internal static void SetAddresses(Draft draft, SetSlotAddresses command)
    {
        if (draft.Services.TryGetValue(command.Id, out var service) && !service.PendingDelete)
            draft.Record(service with { SlotAddresses = command.Addresses.Count == 0 ? null : command.Addresses });
    }

    internal static void Delete(Draft draft, DeleteServices command)
    {
        foreach (var id in command.Ids)
        {
            if (draft.Services.TryGetValue(id, out var service) && service.PendingDelete && draft.Tasks.IndexFor(id).Counts.All == 0)
            {
                draft.Remove(StoredKinds.Services, id);
                draft.Remove(StoredKinds.RegistryLogins, id);
                draft.Remove(StoredKinds.MeasuredServices, id);
            }
        }
    }

    internal static void Put(Draft draft, ServiceId id, ServiceSpec spec)
    {
        var service = new Service { Id = id, CreatedAt = draft.At, Spec = spec, SpecVersion = draft.Version };
        service = service with { SharesVolumes = MayShareVolumes(draft, spec) };

        // Stock clients read the iteration of every job, so one that waits for its schedule has one too.
        draft.Put(ScheduleSteps.IsScheduled(draft, spec)
            ? service with { JobStatus = new() { JobIteration = draft.Version }, ScheduleStatus = new() }
            : AutoscaleSteps.StartOnce(draft, null, service with { JobStatus = Run(draft, spec) }));
    }

    private static JobStatus? Run(Draft draft, ServiceSpec spec) =>
        spec.Mode.IsJob ? new() { JobIteration = draft.Version, LastExecution = draft.At } : null;

    /// <summary>
    /// Stores a new spec. If it has a task template that the service used before, that instance is kept: tasks that still have it need not
    /// be replaced. Tasks whose template means the same get the new one.
    /// </summary>
    internal static void Replace(Draft draft, Service service, ServiceSpec spec, UpdateStatus? status)
    {
        var keepsPrevious = status is null && UpdateSteps.OvertakesUnproven(draft, service, spec);
        var known = draft.Tasks.IndexFor(service.Id).Templates.Select(t => t.Template)
            .Prepend(service.PreviousSpec?.TaskTemplate).Prepend(service.Spec.TaskTemplate);
        var template = known.OfType<TaskSpec>().Distinct(ReferenceEqualityComparer.Instance).Cast<TaskSpec>()
            .FirstOrDefault(t => StateJson.Same(t, spec.TaskTemplate, StateJson.TaskSpec)) ?? spec.TaskTemplate;
        var isKept = ReferenceEquals(template, service.Spec.TaskTemplate)
            || (draft.Has(ApplyChanges.EquivalentSpecs) && SpecEquivalence.HasSameTasks(draft, service.Spec, spec))
            || (spec.Mode.IsJob && SpecEquivalence.HasSameWork(draft, service.Spec, spec));
        if (draft.Has(ApplyChanges.EquivalentSpecs))
        {
            GiveTemplate(draft, service.Id, spec with { TaskTemplate = template });
            if (SpecEquivalence.HasSamePorts(service.Spec, spec))
                spec = spec with { EndpointSpec = service.Spec.EndpointSpec }; // the order of a task's host ports is compared with it
        }

        var continues = status is null && UpdateSteps.Continues(draft, service, spec);
        var runs = ScheduleSteps.AfterChange(draft, service, spec, hasSameTasks: isKept);
        var next = service with
        {
            Spec = spec with { TaskTemplate = template },
            PreviousSpec = continues || keepsPrevious ? service.PreviousSpec : service.Spec,
            SpecVersion = draft.Version,
            FormerPorts = FormerPorts(draft, service, spec),
            UpdateStatus = spec.Mode.IsJob ? null : continues ? UpdateSteps.Continue(service, spec) : status,
            UpdatesPaused = service.UpdatesPaused && status is null, // a rollback does not wait
            // A job runs again when its template changes, which --force does, too. When only its counts change, the present run continues.
            // With a schedule, or with only new versions of its secrets and configs, the next run gets the template.
            JobStatus = isKept || runs is not null ? service.JobStatus : Run(draft, spec),
            ScheduleStatus = runs,
            SharesVolumes = service.SharesVolumes || (MayShareVolumes(draft, spec) && !SlotVolumes.IsSpread(draft.State, service)),
        };
        draft.Put(isKept && SpecEquivalence.HasSamePorts(service.Spec, spec) ? next : AutoscaleSteps.StartOnce(draft, service, next));
    }

    private static bool MayShareVolumes(Draft draft, ServiceSpec spec) => draft.Has(ApplyChanges.SharedVolumes)
        && draft.State.Swarm?.Spec.Orchestration.VolumeData == VolumeDataMode.Follow && ReplicaSharing.Shareable(spec).Any();

    private static IReadOnlyList<FormerPort>? FormerPorts(Draft draft, Service service, ServiceSpec next) =>
        draft.Has(ApplyChanges.FormerPorts)
            ? FormerTargets.After(service, next, draft.Version.Index, draft.Tasks.OfService(service.Id))
            : null;

    private static void GiveTemplate(Draft draft, ServiceId service, ServiceSpec spec)
    {
        var equivalent = new HashSet<TaskSpec>(
            draft.Tasks.IndexFor(service).Templates.Select(t => t.Template)
                .Where(t => !ReferenceEquals(t, spec.TaskTemplate)
                    && SpecEquivalence.HasSameTasks(draft, spec, spec with { TaskTemplate = t })),
            ReferenceEqualityComparer.Instance);
        if (equivalent.Count == 0)
            return;
        foreach (var task in draft.Tasks.OfService(service).Where(t => equivalent.Contains(t.Spec)))
            draft.Put(task, task with { Spec = spec.TaskTemplate });
    }

    internal static void RefuseTakenName(Draft draft, ServiceId id, ServiceSpec spec, string where)
    {
        if (draft.ServiceIndex.Named(spec.Name) is { } other && other.Id != id)
            draft.Refuse(RefusalKind.Conflict, $"name conflicts with an existing object: service {spec.Name} already exists", where);
    }

    internal static void RefuseChangedIdentity(Draft draft, Service service, ServiceSpec spec, string where)
    {
        if (service.Spec.Name != spec.Name)
            draft.Refuse(RefusalKind.Invalid, $"renaming services is not supported: {service.Spec.Name} can't become {spec.Name}", where);
        if (service.Spec.Mode.IsGlobal != spec.Mode.IsGlobal || service.Spec.Mode.IsJob != spec.Mode.IsJob)
        {
            var advice = $"remove the service first with \"orch service rm {service.Spec.Name}\"; its volumes stay";
            draft.Refuse(RefusalKind.Invalid, $"service mode change is not allowed: {advice}", where, "Mode");
        }
    }

    /// <summary>A port of the routing mesh belongs to one service on every node, so it also conflicts with host-mode ports.</summary>
    internal static void RefuseTakenPorts(Draft draft, ServiceId id, ServiceSpec spec, string where)
    {
        var ports = (spec.EndpointSpec?.Ports ?? []).Where(p => p.PublishedPort != 0).ToList();
        if (ports.Count == 0)
            return;
        var numbers = ports.Select(p => p.PublishedPort).ToHashSet();
        var held = numbers.SelectMany(number => draft.ServiceIndex.References.Publishing(number)).Distinct().Order()
            .Where(other => other != id).Select(other => draft.Services[other])
            .Where(other => !PruneSteps.MayShareAddress(other, draft.Services.GetValueOrDefault(id)))
            .SelectMany(s => ServiceEndpoints.HeldPorts(s).Where(p => numbers.Contains(p.PublishedPort)),
                (other, taken) => (Other: other, Taken: taken))
            .ToLookup(h => h.Taken.PublishedPort);
        foreach (var port in ports)
        {
            if (draft.Registry?.Spec?.Port == port.PublishedPort && port.Protocol == "tcp")
                draft.Refuse(RefusalKind.Conflict, $"port '{port.PublishedPort}' is already in use by the cluster's registry", where,
                    "EndpointSpec.Ports");
            foreach (var (other, taken) in held[port.PublishedPort]
                .Where(h => h.Taken.ConflictsWith(port) && (h.Taken.PublishMode == "ingress" || port.PublishMode == "ingress"))
                .DistinctBy(h => h.Other.Id))
            {
                var role = taken.PublishMode == "ingress" ? "an ingress port" : "a host-published port";
                draft.Refuse(
                    RefusalKind.Conflict,
                    $"port '{port.PublishedPort}' is already in use by service '{other.Spec.Name}' ({other.Id}) as {role}", where,
                    "EndpointSpec.Ports");
            }
        }
    }

    /// <summary>Null if the service is gone, or has got another spec since the leader planned its command.</summary>
    internal static Service? Current(Draft draft, ServiceId id, ulong specVersion) =>
        draft.Services.TryGetValue(id, out var service) && !service.PendingDelete && service.SpecVersion.Index == specVersion
            ? service
            : null;
}
