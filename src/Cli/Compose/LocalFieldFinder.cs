using System.Text;
using Orchestrator.Shared.Changes;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Cli.Compose;

/// <summary>
/// Finds the values of a shell's or an env file's variables in a stack, so that the cluster can hide them. No rollback refills such a
/// field, so a search for the text is exact enough.
/// </summary>
internal static class LocalFieldFinder
{
    internal static List<VariableField> Find(StackSpec spec, IEnumerable<KeyValuePair<string, string>> variables)
    {
        var names = new Lazy<string>(() => string.Join('\0', spec.Services.SelectMany(ListNames)));
        var values = MaskedValuePlan.Choose(variables, names).OrderByDescending(pair => pair.Value.Length).ToList();
        var fields = new List<VariableField>();
        if (values.Count == 0)
            return fields;
        foreach (var service in spec.Services)
            SpecValues.Change(service, (key, text) => Add(VariableField.OwnerOf(service), key, text));
        foreach (var payload in spec.Secrets.Concat<PayloadSpec>(spec.Configs))
            Add(VariableField.OwnerOf(payload), VariableField.DataKey, Encoding.UTF8.GetString(payload.Data ?? []));
        return fields;

        string Add(string owner, string key, string text)
        {
            if (ListSpans(text, values) is [_, ..] spans)
                fields.Add(new FilledText(text, spans).ToField(owner, key));
            return text;
        }
    }

    /// <summary>Plans and histories have to show these, and viewers see them in every list.</summary>
    private static IEnumerable<string?> ListNames(ServiceSpec service) =>
    [
        service.Name, service.TaskTemplate.ContainerSpec!.Image, .. service.TaskTemplate.ContainerSpec.Mounts.Select(mount => mount.Source),
        .. RouteLabels.Effective(service, null).Routes.Select(route => route.Host),
    ];

    /// <summary>The first place of each value. The cluster then hides it in every text.</summary>
    /// <param name="values">The longest first, which wins where two overlap.</param>
    private static List<VariableSpan> ListSpans(string text, List<KeyValuePair<string, string>> values)
    {
        var spans = new List<VariableSpan>();
        foreach (var (name, value) in values)
        {
            var at = text.IndexOf(value, StringComparison.Ordinal);
            if (at >= 0 && !spans.Exists(span => at < span.Start + span.Length && span.Start < at + value.Length))
                spans.Add(new(name, at, value.Length));
        }

        return [.. spans.OrderBy(span => span.Start)];
    }
}
