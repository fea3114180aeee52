using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Stacks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Logs;

/// <summary>Writes <c>${NAME}</c> for stored values in the lines of a task that a deploy shows. They end up in the logs of CI.</summary>
internal sealed class LogMask(List<KeyValuePair<string, string>> values)
{
    /// <param name="stack">Null: the stack that the task's labels name, if any.</param>
    /// <param name="service">The service's name and the task's spec.</param>
    internal static LogMask Read(EngineClient client, string? stack, ServiceSpec service, CancellationToken stop)
    {
        stack ??= service.TaskTemplate.ContainerSpec?.Labels.GetValueOrDefault(StackSpec.NamespaceLabel);
        return stack is null ? new([]) : Create(new StoredVariables(client, stack, stop).Stored, service);
    }

    /// <summary>A task has a variable's former value until the next deploy. A value of several lines is printed line by line.</summary>
    internal static LogMask Create(StackEnv stored, ServiceSpec service)
    {
        var running = new FieldIndex(stored.Inputs?.Fields ?? []).Find(service).SelectMany(text => text.Filled.ListValues());
        return new(
        [
            .. EnvironmentList.ByName(stored.Env).Concat(running).SelectMany(
                pair => pair.Value.Split('\n', StringSplitOptions.TrimEntries), (pair, line) => KeyValuePair.Create(pair.Key, line)),
        ]);
    }

    internal string Hide(string line) => StoredValueText.Hide(line, values);
}
