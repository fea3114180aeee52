using System.Text;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>
/// Swarm's placeholders in hostname, environment and mounts (<c>docker service create</c>, "create services using templates").
/// </summary>
internal sealed class TaskTemplate(TaskAssignment assignment, string nodeHostname)
{
    /// <summary>The limit for the results of all templates, because a short placeholder can stand for a long label or config.</summary>
    internal const int MaxCharacters = 32 << 20;

    private long characters;

    /// <exception cref="TemplateFailedException">The results are too long.</exception>
    internal string Expand(string text, List<Problem> problems)
    {
        if (!text.Contains("{{", StringComparison.Ordinal))
            return text;
        problems.AddRange(TaskPlaceholders.Unknown(text).Select(name => new Problem(
            "ContainerSpec",
            $"the template {TaskPlaceholders.Quote(text)} contains the unknown placeholder {TaskPlaceholders.Quote(name)}")));
        var (result, at) = (new StringBuilder(), 0);
        foreach (var (start, end, name) in TaskPlaceholders.Find(text))
        {
            result.Append(text, at, start - at).Append(Count(Value(name) ?? ""));
            at = end;
        }

        return result.Append(text.AsSpan(at)).ToString();
    }

    /// <summary>Counts a part of a result, and returns it.</summary>
    /// <exception cref="TemplateFailedException">The results are too long.</exception>
    internal string Count(string text) => (characters += text.Length) <= MaxCharacters
        ? text
        : throw new TemplateFailedException($"the templates of the task give more than {MaxCharacters >> 20} MiB of text");

    /// <summary>The value of a placeholder; null when the placeholder is unknown.</summary>
    internal string? Value(string placeholder)
    {
        var task = assignment.Task;
        return placeholder switch
        {
            ".Service.ID" => task.ServiceId.Value,
            ".Service.Name" => task.ServiceName,
            ".Node.ID" => task.NodeId.Value,
            ".Node.Hostname" => nodeHostname,
            ".Task.ID" => task.Id.Value,
            ".Task.Name" => TaskContainerPlan.NameOf(task),
            ".Task.Slot" => task.Slot > 0 ? task.Slot.ToString(System.Globalization.CultureInfo.InvariantCulture) : task.NodeId.Value,
            _ => TaskPlaceholders.ParseLabel(placeholder) is { } label ? assignment.ServiceLabels.GetValueOrDefault(label, "") : null,
        };
    }
}
