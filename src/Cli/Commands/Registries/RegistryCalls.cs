using Orchestrator.Cli.Client;
using Orchestrator.Cli.Client.Registries;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Registries;

/// <summary>Helpers for the commands that use registries.</summary>
internal static class RegistryCalls
{
    internal static RegistryLogins Logins(this Invocation call) => new(call.Config);

    /// <summary>The user's saved credentials for the image's registry. A user of the dashboard does not get them.</summary>
    internal static Task<RegistryAuth> CredentialsAsync(this Invocation call, string image, CancellationToken stop) =>
        call.Client.ActingToken is null ? call.Logins().FindAsync(Name(image).Domain, stop) : Task.FromResult(RegistryAuth.Anonymous);

    /// <summary>The user's credentials for the pulls of these images; null if there are none. The images may not need them.</summary>
    internal static async Task<RegistryHeader?> PullCredentialsAsync(
        this Invocation call, IEnumerable<string> images, CancellationToken stop)
    {
        var all = new Dictionary<string, RegistryAuth>(StringComparer.Ordinal);
        var valid = images.Where(image => ImageReference.TryParse(image, out _, out _));
        foreach (var image in valid.DistinctBy(image => Name(image).Domain, StringComparer.Ordinal))
        {
            try
            {
                if (await call.CredentialsAsync(image, stop) is { IsEmpty: false } login)
                    all[Name(image).Domain] = login;
            }
            catch (RegistryLoginException failure)
            {
                await call.WarnAsync([$"WARNING: the nodes get no login for {Name(image).Domain}: {failure.Message}"]);
            }
        }

        return all.Count == 0 ? null : RegistryHeader.ForPulls(all);
    }

    internal static ImageReference Name(string image) =>
        ImageReference.TryParse(image, out var name, out var problem) ? name! : throw new CommandException(problem!);
}
