using Orchestrator.Manager.State.Commands;

namespace Orchestrator.Manager.Orchestration;

/// <summary>Builds the commands of a reconciler that creates tasks and changes desired states.</summary>
internal static class SlotCommands
{
    internal static IReadOnlyList<Command> Build(IReadOnlyList<NewTask> create, IReadOnlyList<DesiredChange> change, DateTimeOffset now)
    {
        var commands = new List<Command>(2);
        if (change.Count > 0)
            commands.Add(new SetDesiredStates(change) { At = now });
        if (create.Count > 0)
            commands.Add(new CreateTasks(create) { At = now });
        return commands;
    }
}
