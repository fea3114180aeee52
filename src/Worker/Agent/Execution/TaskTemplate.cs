using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Templates;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>The values that a secret or config can refer to besides its task. Each function returns null for an unknown name.</summary>
internal sealed record TemplateSources(Func<string, string?> Environment, Func<string, string?> Secret, Func<string, string?> Config);

/// <summary>Expands the templates of one task, within one budget.</summary>
internal sealed class TaskTemplate(TaskAssignment assignment, string nodeHostname)
{
    /// <summary>The limit for the results of all templates, because a short placeholder can stand for a long label or config.</summary>
    internal const int MaxCharacters = 32 << 20;

    private readonly RenderBudget budget = new("task", MaxCharacters);

    private TemplateRecord Context => field ??=
        TaskTemplates.Context(assignment.Task, assignment.ServiceLabels, nodeHostname, HostPlatform.Machine);

    /// <summary>Expands a hostname, a variable or a part of a mount.</summary>
    /// <exception cref="TemplateFailedException">The template fails for this task.</exception>
    internal string Expand(string text)
    {
        try
        {
            return text.Contains("{{", StringComparison.Ordinal) ? TaskTemplates.Render(text, Context, budget) : text;
        }
        catch (TemplateException wrong)
        {
            throw new TemplateFailedException(TaskTemplates.Describe(text, wrong), wrong);
        }
    }

    /// <summary>Expands a secret or config with the template driver <c>golang</c>. The error does not quote its text.</summary>
    /// <exception cref="TemplateFailedException">The template fails for this task.</exception>
    internal string ExpandPayload(string text, TemplateSources sources)
    {
        var lookups = new Dictionary<string, TemplateLookup>(StringComparer.Ordinal)
        {
            ["env"] = (name, _) => sources.Environment(name) is { } value ? Expand(budget.Count(value)) : "",
            ["secret"] = (name, column) => sources.Secret(name) ?? throw Missing("secret", name, column),
            ["config"] = (name, column) => sources.Config(name) ?? throw Missing("config", name, column),
        };
        try
        {
            return Template.Parse(text).Render(Context, budget, lookups);
        }
        catch (TemplateException wrong)
        {
            var line = 1 + text.AsSpan(0, Math.Min(wrong.Column - 1, text.Length)).Count('\n');
            throw new TemplateFailedException($"line {line}: {wrong.Reason}", wrong);
        }
    }

    private static TemplateException Missing(string noun, string name, int column) =>
        new(column, $"the service has no {noun} with the target or name '{name}'");
}

/// <summary>A template cannot be expanded; the message says where and why.</summary>
internal sealed class TemplateFailedException(string message, Exception inner) : Exception(message, inner);
