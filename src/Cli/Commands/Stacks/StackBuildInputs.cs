using Orchestrator.Cli.Commands.Images;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Shared.Compose;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>The secrets, agents and folders of a service's build, as this host has them.</summary>
/// <param name="Blockers">
/// The blockers in the file, and the inputs that this host lacks. They matter only if the image has no other source.
/// </param>
internal sealed record StackBuildInputs(BuildInputs Inputs, IReadOnlyList<BuildBlocker> Blockers)
{
    internal static StackBuildInputs Find(Invocation call, ComposeFile file, string stack, string service, ComposeBuild build)
    {
        var (inputs, blockers) = (new BuildInputs { Withheld = file.Withheld }, build.Blockers.ToList());
        foreach (var (name, context, at) in build.Contexts.Where(c => !blockers.Exists(o => o.At == c.At)).ToList())
            AddBlocker(at, $"additional_contexts.{name}", AddContext(name, context!));
        foreach (var (name, socket, at) in build.Agents)
            AddBlocker(at, $"ssh.{name}", inputs.AddAgent(call, name, socket));
        foreach (var secret in build.Secrets)
            AddBlocker(secret.At, $"secrets.{secret.Source}", AddSecret(inputs, secret, file));
        return new(inputs, blockers);

        string? AddContext(string name, string context)
        {
            if (ComposeBuild.ServiceOf(context) is not { } key)
                return inputs.AddContext(call, name, context);
            return file.Services.FirstOrDefault(other => other.Name == key) is { } found
                ? inputs.AddContext(call, name, $"docker-image://{StackConversion.ImageOf(found, stack)}")
                : $"the file has no service '{key}', or its profiles are not enabled";
        }

        void AddBlocker(SourceLocation at, string key, string? problem)
        {
            if (problem is not null)
                blockers.Add(new(at, $"services.{service}.build.{key}: {problem}"));
        }
    }

    /// <summary>Returns why the secret cannot be used, or null if it was added.</summary>
    private static string? AddSecret(BuildInputs inputs, ComposeReference secret, ComposeFile file)
    {
        if (file.Secrets.FirstOrDefault(p => p.Key == secret.Source) is not { } declared)
            return "the file does not declare it under 'secrets'";
        if (declared.Data is not { } data)
            return "a build cannot read an external secret: declare it with 'file' or 'environment'";
        if (data.Length > BuildInputs.MaxSecretBytes)
            return $"it is larger than {BuildInputs.MaxSecretBytes} bytes";
        inputs.Secrets[secret.File.Name] = data;
        return null;
    }
}
