using Orchestrator.Cli.Compose.Parsing.Services;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>
/// Turns each hook of <c>pre_start</c> into a job that its service waits for. Compose runs a hook once for all replicas and not again after
/// a crash, which no single node can decide. As a job, the hook also gets the images, logins, logs and checks of any service.
/// </summary>
internal sealed class PreStartJobs(ParserContext context, IReadOnlyList<ComposeService> services, IReadOnlyList<ComposeVolume> volumes)
{
    private readonly HashSet<string> names = services.Select(service => service.Name).ToHashSet(StringComparer.Ordinal);

    internal List<ComposeService> Add() => [.. services.SelectMany(Expand)];

    private List<ComposeService> Expand(ComposeService service)
    {
        if (service is { PreStart.Count: 0 } or { Mode.Replicated.Replicas: 0 })
            return [service];
        var (jobs, template) = (new List<ComposeService>(), Template(service));
        var needs = service.DependsOn;
        foreach (var step in service.PreStart)
        {
            var name = FormattableString.Invariant($"{service.Name}-pre-start-{jobs.Count + 1}");
            if (names.Contains(name))
            {
                context.Problems.Add(step.At, $"services.{service.Name}.pre_start runs as the job '{name}': rename that service");
                return [service];
            }

            CountCopy(service);
            jobs.Add(WithHook(template, step) with { Name = name, DependsOn = needs, HookOf = service.Name });
            CopyMountSettings(service, name);
            needs = [.. service.DependsOn, new(name, step.At, DependencyCondition.Completed, Restart: true, Required: true)];
        }

        var shared = ReplicaSharing.FitsOneNode(service.ToPlacementSpec(volumes))
            ? "It does not share tmpfs mounts, \"data: local\" volumes, image-declared volumes or per-replica volumes"
            : "It runs on one node, so the tasks on other nodes do not get the files that it writes";
        var order = string.Join(", then ", jobs.Select(job => job.Name));
        context.Problems.Warn($"The pre_start of {service.Name} runs as the job {order}, at each deploy that changes the stack. {shared}.");
        return [.. jobs, service with { DependsOn = needs }];
    }

    /// <summary>A hook has the service's variables, files and networks, but not its names, ports or labels.</summary>
    private static ComposeService Template(ComposeService service) => new()
    {
        Name = service.Name, At = service.At, Image = service.Image, Build = service.Build, Pull = service.Pull,
        Mode = new() { ReplicatedJob = new() { MaxConcurrent = 1, TotalCompletions = 1 } },
        RestartPolicy = new() { Condition = RestartCondition.None },
        Placement = service.Placement,
        Environment = service.Environment, OwnVariables = service.OwnVariables, Secrets = service.Secrets, Configs = service.Configs,
        NetworkMode = service.NetworkMode,
        Networks = [.. service.Networks.Select(attachment => AttachmentParser.Plain(attachment.Network, attachment.At))],
        ServiceLabels = service.ServiceLabels.Where(label => label.Key is Dialect.Label or ReleaseLabel.Name)
            .ToDictionary(StringComparer.Ordinal),
        Container = new()
        {
            Mounts = service.Container.Mounts,
            Privileges = service.Container.Privileges?.UserNamespace is { } users ? new() { UserNamespace = users } : null,
            Orch = new() { NetworkOf = service.Container.Orch?.NetworkOf },
        },
    };

    private static ComposeService WithHook(ComposeService template, ComposePreStart step)
    {
        var (hook, environment) = (step.Hook, new Dictionary<string, string?>(template.Environment, StringComparer.Ordinal));
        foreach (var pair in hook.Env.Select(variable => variable.Split('=', 2)))
            environment[pair[0]] = pair[1];
        var own = template.Container.Orch! with { Privileged = hook.Privileged };
        var job = template with
        {
            At = step.At,
            Environment = environment,
            OwnVariables = template.OwnVariables?.Concat(hook.Env.Select(variable => variable.Split('=', 2)[0])).ToList(),
            Container = template.Container with { Args = hook.Command, User = hook.User, Dir = hook.Dir, Orch = own.IsEmpty ? null : own },
        };
        if (step.Image is null || step.Image == template.Image)
            return job;
        return job with { Image = step.Image, Build = null, Pull = template.Build is null ? template.Pull : default };
    }

    /// <summary>Many hooks of a large service must not multiply it beyond the limits of a stack.</summary>
    private void CountCopy(ComposeService service)
    {
        context.Budget.At = service.At;
        var references = service.DependsOn.Count + service.Networks.Count + service.Secrets.Count + service.Configs.Count;
        context.Budget.Count(references, 0);
        var texts = service.Environment.Select(variable => variable.Key + variable.Value)
            .Concat(service.Container.Mounts.Select(mount => mount.Source + mount.Target)).Concat(service.Placement?.Constraints ?? []);
        foreach (var text in texts)
            context.Budget.Count(1, text.Length);
    }

    private void CopyMountSettings(ComposeService service, string job)
    {
        foreach (var target in service.Container.Mounts.Select(mount => mount.Target))
        {
            if (context.Paths.All.GetValueOrDefault($"services.{service.Name}:{target}") is { } path)
                context.Paths.Add($"services.{job}:{target}", path);
        }
    }
}
