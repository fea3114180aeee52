using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.History;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>Applies the part of a deploy that one early step needs. Nothing changes for the stack's other services.</summary>
internal static class EarlyDeploySteps
{
    internal static StoredDeploy Apply(Draft draft, StoredDeploy deploy, DeployStep step)
    {
        var (request, before) = (deploy.Pending!, draft.Finish());
        var names = step.Services.Select(service => service.Name).ToHashSet(StringComparer.Ordinal);
        var chosen = Enumerable.Range(0, request.Spec.Services.Count).Where(i => names.Contains(request.Spec.Services[i].Name)).ToList();
        var secrets = Stage(draft, request.Spec.Secrets.Select((spec, i) => new Secret { Id = request.SecretIds[i], Spec = spec }));
        var configs = Stage(draft, request.Spec.Configs.Select((spec, i) => new Config { Id = request.ConfigIds[i], Spec = spec }));
        var reply = StackSteps.Deploy(draft, request with
        {
            Spec = request.Spec with
            {
                Services = chosen.ConvertAll(i => WithVersions(request.Spec.Services[i], secrets, configs)),
                Secrets = [], Configs = [], Prune = false, Removed = null,
            },
            ServiceIds = chosen.ConvertAll(i => request.ServiceIds[i]), SecretIds = [], ConfigIds = [],
        });
        if (draft.Refused is not null)
            return deploy;
        var hasRuns = draft.Has(ApplyChanges.MigrationRuns);
        if (step.State == DeployState.Preparing)
        {
            var retried = RetrySteps.Retry(draft, before, [.. names.Order(StringComparer.Ordinal)], deploy);
            var changed = reply!.Changes.Where(change => hasRuns || change.Action == StackAction.Updated);
            return deploy with { Changed = DeploySteps.Merge(draft, deploy.Changed.Concat(retried), changed) };
        }

        if (!hasRuns)
            return RunChanged(draft, before, deploy, step);
        foreach (var member in step.Services)
            MigrationRunSteps.Begin(draft, before, draft.ServiceIndex.Named(member.Name)!);
        return deploy;
    }

    /// <summary>By rules before 10, only a new spec begins a run.</summary>
    private static StoredDeploy RunChanged(Draft draft, ClusterState before, StoredDeploy deploy, DeployStep step)
    {
        var former = step.Services.Select(service => before.ServiceIndex.Named(service.Name)).OfType<Service>().ToList();
        foreach (var old in former)
            RunAgain(draft, old);
        var completed = former.Where(old => Migrations.HasCompleted(before, old));
        return deploy with { FormerMigrations = [.. completed.Select(old => StackItem.From(before, old))] };
    }

    /// <summary>
    /// Ends an early step without its success. A migration that has not completed gets no further task. It keeps its spec, which
    /// a console and a retry need, unless it is among the <see cref="StoredDeploy.FormerMigrations"/>.
    /// </summary>
    internal static void Abandon(Draft draft, StoredDeploy deploy)
    {
        if (deploy.Status.Step is not { State: DeployState.Migrating } step)
            return;
        var state = draft.Finish();
        foreach (var migration in step.Services.Select(service => state.ServiceIndex.Named(service.Name)).OfType<Service>()
            .Where(migration => !Migrations.HasCompleted(state, migration)))
        {
            if (deploy.FormerMigrations.FirstOrDefault(item => item.Id == migration.Id.Value)?.Service is { } former)
            {
                ServiceSteps.Replace(draft, migration, former.Spec, status: null);
                LoginSteps.Set(draft, migration.Id, former.Login);
            }
            else
            {
                draft.Put(StoredKinds.Services, MigrationSteps.Hold(migration, MigrationHold.Failed));
            }
        }
    }

    /// <summary>
    /// Creates the payloads that are missing. New data is stored as a retired version, so the name still leads to the old data: routes
    /// and backups use secrets by name. The last step finds that version by its content, and keeps its id.
    /// </summary>
    /// <returns>The ids of the wanted versions, by name.</returns>
    private static Dictionary<string, string> Stage(Draft draft, IEnumerable<StoredPayload> payloads)
    {
        var ids = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var wanted in payloads)
        {
            if (PayloadSteps.KindOf(draft, wanted).Named(wanted.Content.Name) is not { } stored)
            {
                PayloadSteps.Create(draft, wanted, "");
            }
            else if (!PayloadSteps.HasSameContent(stored.Content, wanted.Content))
            {
                var version = RetiredPayloadSteps.NextVersion(draft, stored, wanted);
                draft.Put(StoredKinds.RetiredPayloads, RetiredPayload.From(version));
                ids[wanted.Content.Name] = version.Id;
            }
        }

        return ids;
    }

    private static ServiceSpec WithVersions(ServiceSpec spec, Dictionary<string, string> secrets, Dictionary<string, string> configs)
    {
        if (spec.TaskTemplate.ContainerSpec is not { } container)
            return spec;
        container = container with
        {
            Secrets = [.. container.Secrets.Select(r => r with { SecretId = secrets.GetValueOrDefault(r.SecretName, r.SecretId) })],
            Configs = [.. container.Configs.Select(r => r with { ConfigId = configs.GetValueOrDefault(r.ConfigName, r.ConfigId) })],
        };
        return spec with { TaskTemplate = spec.TaskTemplate with { ContainerSpec = container } };
    }

    /// <summary>A spec that has failed before starts no run by being deployed again, so its update is forced.</summary>
    private static void RunAgain(Draft draft, Service old)
    {
        var migration = draft.Services[old.Id];
        var (template, templates) = (migration.Spec.TaskTemplate, draft.Tasks.IndexFor(old.Id).Templates);
        var run = Migrations.PresentRun(draft.Finish(), migration);
        var isStillHeld = old.Migration?.Hold is not null && (migration.Spec.Mode.IsJob
            ? migration.JobStatus?.JobIteration == old.JobStatus?.JobIteration
            : SpecEquivalence.HasSameTasks(old.Spec, migration.Spec));
        if (!isStillHeld && (run.Count == 0 || run.Exists(counts => counts.Tasks.Unfinished > 0)))
            return;
        var forced = templates.Select(t => t.Template.ForceUpdate).Append(template.ForceUpdate).Max() + 1;
        ServiceSteps.Replace(draft, migration, migration.Spec with { TaskTemplate = template with { ForceUpdate = forced } }, status: null);
    }
}
