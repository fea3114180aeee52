using System.Globalization;
using System.Text;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Shared.Templates;

/// <summary>The templates in a service's hostname, environment and mounts, with Swarm's fields (swarmkit, template/context.go).</summary>
public static class TaskTemplates
{
    private const int MaxQuoted = 1000;

    private static readonly TemplateRecord Sample = Context(new() { Id = new(""), Spec = new() }, Empty.Map, "", "");

    /// <summary>The data of a task's templates.</summary>
    /// <param name="labels">Those of the service.</param>
    /// <param name="machine">The node's architecture, as <c>uname -m</c> names it.</param>
    public static TemplateRecord Context(ServiceTask task, IReadOnlyDictionary<string, string> labels, string hostname, string machine)
    {
        var node = task.NodeId.Value ?? "";
        var platform = new TemplateRecord(("Architecture", machine), ("OS", HostPlatform.Os));
        var slot = task.Slot > 0 ? task.Slot.ToString(CultureInfo.InvariantCulture) : node;
        return new(
            ("Service", new TemplateRecord(("ID", task.ServiceId.Value ?? ""), ("Name", task.ServiceName), ("Labels", labels))),
            ("Node", new TemplateRecord(("ID", node), ("Hostname", hostname), ("Platform", platform))),
            ("Task", new TemplateRecord(("ID", task.Id.Value), ("Name", $"{task.ServiceName}.{slot}.{task.Id}"), ("Slot", slot))));
    }

    /// <summary>The texts of a spec that are templates, each with the member that holds it.</summary>
    public static IEnumerable<(string Member, string Text)> TextsOf(ContainerSpec spec)
    {
        return From("Hostname", [spec.Hostname]).Concat(From("Env", spec.Env)).Concat(spec.Mounts.SelectMany(mount => From(
            "Mounts",
            [
                mount.Source, mount.Target, .. (mount.VolumeOptions?.Labels ?? Empty.Map).Values,
                .. (mount.VolumeOptions?.DriverConfig?.Options ?? Empty.Map).Values,
            ])));

        static IEnumerable<(string, string)> From(string member, IEnumerable<string?> texts) =>
            texts.OfType<string>().Where(text => text.Contains("{{", StringComparison.Ordinal)).Select(text => (member, text));
    }

    /// <summary>The template that gives exactly this text.</summary>
    public static string Escape(string text) => text.Replace("{{", "{{\"{{\"}}", StringComparison.Ordinal);

    /// <summary>The error of a template that cannot work on any node; else null.</summary>
    public static string? Check(string text)
    {
        try
        {
            if (!TaskPlaceholders.AreAllPlain(text))
                Template.Parse(text).Check(Sample);
            return null;
        }
        catch (TemplateException wrong)
        {
            return Describe(text, wrong);
        }
    }

    /// <exception cref="TemplateException">The template is not valid, fails for this task, or exceeds the budget.</exception>
    public static string Render(string text, TemplateRecord context, RenderBudget budget)
    {
        if (!TaskPlaceholders.AreAllPlain(text))
            return Template.Parse(text).Render(context, budget);
        var (result, at) = (new StringBuilder(), 0);
        foreach (var (start, end, _) in TaskPlaceholders.Find(text))
        {
            result.Append(text, at, start - at).Append(Template.Parse(text[start..end]).Render(context, budget));
            at = end;
        }

        return at == 0 ? text : result.Append(text.AsSpan(at)).ToString();
    }

    public static string Describe(string text, TemplateException wrong) =>
        $"the template '{Shorten(text)}' fails at column {wrong.Column}: {Shorten(wrong.Reason)}";

    private static string Shorten(string text) => text.Length <= MaxQuoted ? text : $"{text.AsSpan(0, MaxQuoted)}…";
}
