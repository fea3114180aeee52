using Orchestrator.Cli.Commands.Images;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Syntax;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>The secrets, agents and folders of a service's build, as this host has them.</summary>
/// <param name="Obstacles">
/// The blockers in the file, and the inputs that this host lacks. They matter only if the image has no other source.
/// </param>
internal sealed record StackBuildInputs(BuildInputs Inputs, IReadOnlyList<BuildObstacle> Obstacles)
{
    internal static StackBuildInputs Find(Invocation call, ComposeFile file, string service, ComposeBuild build)
    {
        var (inputs, obstacles) = (new BuildInputs(), build.Obstacles.ToList());
        foreach (var (name, context, at) in build.Contexts.Where(c => !obstacles.Exists(o => o.At == c.At)).ToList())
            Note(at, $"additional_contexts.{name}", inputs.AddContext(call, name, context!));
        foreach (var (name, socket, at) in build.Agents)
            Note(at, $"ssh.{name}", inputs.AddAgent(call, name, socket));
        foreach (var secret in build.Secrets)
            Note(secret.At, $"secrets.{secret.Source}", AddSecret(inputs, secret, file));
        return new(inputs, obstacles);

        void Note(Place at, string key, string? problem)
        {
            if (problem is not null)
                obstacles.Add(new(at, $"services.{service}.build.{key}: {problem}"));
        }
    }

    /// <summary>Returns why the secret cannot be used, or null if it was added.</summary>
    private static string? AddSecret(BuildInputs inputs, ComposeReference secret, ComposeFile file)
    {
        if (file.Secrets.FirstOrDefault(p => p.Key == secret.Source) is not { } declared)
            return "the file does not declare it under 'secrets'";
        if (declared.Data is not { } data)
            return "a build cannot read an external secret: declare it with 'file' or 'environment'";
        if (data.Length > BuildInputs.MostSecretBytes)
            return $"it is larger than {BuildInputs.MostSecretBytes} bytes";
        inputs.Secrets[secret.File.Name] = data;
        return null;
    }
}
