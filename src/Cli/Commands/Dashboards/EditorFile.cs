using System.Text;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Shared.Changes;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Dashboards;

/// <summary>The file of a running stack for the editor. It has <c>${NAME}</c> where a stored variable has filled a value.</summary>
internal static class EditorFile
{
    /// <param name="networkName">The name of a network by its id; null if there is no such network.</param>
    internal static string Write(StackSpec spec, string stack, StackEnv stored, Func<string, string?> networkName)
    {
        var plain = ComposeWriter.Write(RecoveredFile.Build(spec, stack, networkName));
        if (stored.Inputs is not { Fields: [_, ..] fields })
            return plain;

        // For an empty or a removed variable the project's file may have a default, which the cluster does not know.
        var values = EnvironmentList.ByName(stored.Env).Where(pair => pair.Value.Length > 0).ToDictionary(StringComparer.Ordinal);
        var index = new FieldIndex(fields);
        var payloads = spec.Configs.Select(index.Find).OfType<FilledField>();
        var running = spec.Services.SelectMany(index.Find).Concat(payloads).SelectMany(text => text.Filled.ListValues());
        var markers = new VariableMarkers(running.Where(pair => values.ContainsKey(pair.Key)), plain);
        var marked = spec with
        {
            Services = [.. spec.Services.Select(service => WithImage(service, index.Change(service, Mark)))],
            Configs = [.. spec.Configs.Select(
                config => index.Find(config) is { } text ? config with { Data = Encoding.UTF8.GetBytes(Mark(text)) } : config)],
        };
        var file = ComposeWriter.Write(RecoveredFile.Build(marked, stack, networkName, FindVariable));
        return markers.Find(file).Refill(ValueMask.Reference).Text;

        string Mark(FilledField text) => text.Filled.Refill(markers.MarkerOf).Text;

        // A stack file can fill a secret only as a whole.
        string? FindVariable(SecretSpec secret) =>
            fields.Where(field => field.Owner == VariableField.OwnerOf(secret)).SelectMany(field => field.Spans, (_, span) => span.Name)
                .FirstOrDefault(values.ContainsKey);
    }

    /// <summary>The label has the image as the file named it, and counts for as long as the service runs that image.</summary>
    private static ServiceSpec WithImage(ServiceSpec service, ServiceSpec marked)
    {
        var runsNamedImage = RecoveredFile.ImageOf(service) == service.Labels.GetValueOrDefault(StackSpec.ImageLabel);
        var image = marked.Labels.GetValueOrDefault(StackSpec.ImageLabel);
        return runsNamedImage && image is not null && marked.TaskTemplate.ContainerSpec is { } container
            ? marked with { TaskTemplate = marked.TaskTemplate with { ContainerSpec = container with { Image = image } } }
            : marked;
    }
}
