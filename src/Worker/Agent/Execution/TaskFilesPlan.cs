using System.Globalization;
using System.Text;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Validation;
using Orchestrator.Worker.Engine.Containers.Payloads;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>A task's secrets and configs as files of its container.</summary>
internal static class TaskFilesPlan
{
    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    internal static bool Needs(TaskAssignment assignment) =>
        assignment.Task.Spec.ContainerSpec is { } spec && spec.Secrets.Count + spec.Configs.Count > 0;

    /// <exception cref="TaskFailedException">Secrets or configs are missing, or their templates cannot be expanded; the message lists all
    /// of them.</exception>
    internal static ContainerFiles Build(TaskAssignment assignment, NodePayloads payloads, string nodeHostname)
    {
        if (!Needs(assignment))
            return ContainerFiles.None;
        var spec = assignment.Task.Spec.ContainerSpec!;
        var problems = new List<string>();
        var template = new TaskTemplate(assignment, nodeHostname);
        Dictionary<string, string>? variables = null;
        var sources = new TemplateSources(
            name => (variables ??= EnvironmentList.ByName(spec.Env)).GetValueOrDefault(name),
            name => Text(spec.Secrets.FirstOrDefault(r => r.File?.Name == name || r.SecretName == name) is { } r
                ? payloads.Secrets.GetValueOrDefault(r.SecretId)
                : null),
            name => Text(spec.Configs.FirstOrDefault(r => r.File?.Name == name || r.ConfigName == name) is { } r
                ? payloads.Configs.GetValueOrDefault(r.ConfigId)
                : null));
        var files = new List<ContainerFile>();
        foreach (var reference in spec.Secrets.Where(r => r.File is not null))
            Add("secret", reference.SecretName, payloads.Secrets.GetValueOrDefault(reference.SecretId),
                PayloadValidation.SecretPath(reference.File!.Name), reference.File);
        foreach (var reference in spec.Configs.Where(r => r.File is not null))
            Add("config", reference.ConfigName, payloads.Configs.GetValueOrDefault(reference.ConfigId),
                PayloadValidation.ConfigPath(reference.File!.Name), reference.File);
        return problems.Count == 0 ? new([.. files]) : throw new TaskFailedException(string.Join("; ", problems));

        void Add(string noun, string name, AssignedPayload? payload, string target, ReferenceFile file)
        {
            if (payload is null)
            {
                problems.Add(
                    $"{noun} {name} not found: it was removed although the service uses it; create it again and update the service");
                return;
            }

            try
            {
                var bytes = payload.Template
                    ? Utf8.GetBytes(template.ExpandPayload(Utf8.GetString(payload.Data), sources))
                    : payload.Data;
                files.Add(new(target, uint.Parse(file.Uid, CultureInfo.InvariantCulture),
                    uint.Parse(file.Gid, CultureInfo.InvariantCulture), file.Mode, bytes));
            }
            catch (TemplateFailedException e)
            {
                problems.Add($"expanding {noun} failed: {name}: {e.Message}");
            }
            catch (DecoderFallbackException)
            {
                problems.Add($"expanding {noun} failed: {name}: a template must be UTF-8 text");
            }
        }
    }

    private static string? Text(AssignedPayload? payload) => payload is null ? null : Encoding.UTF8.GetString(payload.Data);
}
