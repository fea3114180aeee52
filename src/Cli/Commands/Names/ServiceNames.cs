using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Services;
using Orchestrator.Cli.Commands.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Names;

/// <summary>
/// Resolves a name that is not of the kind that a command asks for, but has one meaning. Callers come here only after the exact name was
/// not found. Commands that change or remove an object never do: they get <see cref="NameHints"/>.
/// </summary>
internal static class ServiceNames
{
    /// <summary>The services that the name means. Empty if it has no meaning or several.</summary>
    internal static IReadOnlyList<Service> Match(string name, IReadOnlyList<Service> all)
    {
        if (all.FirstOrDefault(s => s.Spec.Name == name) is { } exact)
            return [exact];
        List<Service> inStack = [.. all.Where(s => StackOf(s) == name).OrderBy(s => s.Spec.Name, StringComparer.Ordinal)];
        List<Service> unprefixed = [.. all.Where(s => StackOf(s) is { } stack && s.Spec.Name == $"{stack}_{name}")];
        return unprefixed.Count == 0 ? inStack : unprefixed.Count == 1 && inStack.TrueForAll(unprefixed.Contains) ? unprefixed : [];
    }

    /// <summary>Like <see cref="Match"/>, for a command that only reads. Says on standard error how it has read the name.</summary>
    internal static async Task<IReadOnlyList<Service>> InterpretAsync(this Invocation call, string name, CancellationToken stop)
    {
        var meant = Match(name, await ListAsync(call, stop));
        if (meant.Count > 0)
            await call.WarnAsync([meant is [var only] ? $"Showing the service {only.Spec.Name}." : $"Showing the stack {name}."]);
        return meant;
    }

    /// <summary>The container of a service's only running task; null if no service has exactly this name.</summary>
    /// <exception cref="CommandException">The service runs no task, or several.</exception>
    internal static async Task<string?> FindContainerAsync(this Invocation call, string name, CancellationToken stop)
    {
        var filters = Flags.Filters(null, ("service", name), ("desired-state", "running"));
        var path = EngineClient.Query("/tasks", ("filters", EngineClient.Filters(filters)));
        await call.Client.PrefetchAsync([new(ServiceQueries.ListPath(Flags.Filters(null))), new(path)], stop);
        if ((await ListAsync(call, stop)).FirstOrDefault(s => s.Spec.Name == name) is not { } service)
            return null;
        var tasks = await call.Client.GetAsync<IReadOnlyList<ServiceTask>>(path, stop);
        List<ServiceTask> running = [.. tasks.Where(t => t.ServiceId == service.Id && HasContainer(t)).OrderBy(t => t.Slot)];
        return running switch
        {
            [var only] => only.Status.ContainerStatus!.ContainerId,
            [] => throw new CommandException($"service {name} has no running task. See why: orch service ps {name}"),
            _ => throw new CommandException($"service {name} runs {running.Count} tasks. Specify one: "
                + NameHintPlan.List(running.ConvertAll(t => $"{name}.{TaskSlotKey.From(t)}"))),
        };
    }

    /// <summary>A task is starting until its health check passes, which is when a user wants to look inside.</summary>
    private static bool HasContainer(ServiceTask task) =>
        task.Status is { State: TaskState.Starting or TaskState.Running, ContainerStatus.ContainerId.Length: > 0 };

    private static string? StackOf(Service service) => service.Spec.Labels.GetValueOrDefault(StackSpec.NamespaceLabel);

    private static async Task<IReadOnlyList<Service>> ListAsync(Invocation call, CancellationToken stop)
    {
        try
        {
            return await call.ServicesAsync(Flags.Filters(null), stop);
        }
        catch (EngineException)
        {
            return []; // this host is not a manager; the caller reports its own error
        }
    }
}
