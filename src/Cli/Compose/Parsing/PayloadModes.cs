using System.Globalization;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>Gives secrets and configs the modes of their files, as far as that cannot lock a program out.</summary>
/// <remarks>
/// A program that starts as root may read its secret after it has become any other user, and owners on the client's machine mean nothing
/// in a container. So a private file stays private only for a service that names its user.
/// </remarks>
internal sealed class PayloadModes(
    IReadOnlyList<ComposePayload> secrets, IReadOnlyList<ComposePayload> configs, DeployedStack? stack, ProblemList problems)
{
    private const uint Executable = 0x1ed; // 0755
    private const uint PrivateExecutable = 0x1c0; // 0700
    private const uint Private = 0x180; // 0600

    private readonly ILookup<string, ComposePayload> secretsByKey = secrets.ToLookup(secret => secret.Key, StringComparer.Ordinal);
    private readonly ILookup<string, ComposePayload> configsByKey = configs.ToLookup(config => config.Key, StringComparer.Ordinal);

    internal ComposeService Apply(ComposeService service)
    {
        if (!Dialect.Of(service.ServiceLabels).AppliesHostKeys)
            return service;
        var deployed = stack?.Find(service.Name)?.TaskTemplate.ContainerSpec ?? new();
        return service with
        {
            Secrets = [.. service.Secrets.Select(use => Apply(service, use, secretsByKey, deployed.Secrets.Select(one => one.File)))],
            Configs = [.. service.Configs.Select(use => Apply(service, use, configsByKey, deployed.Configs.Select(one => one.File)))],
        };
    }

    private ComposeReference Apply(
        ComposeService service, ComposeReference use, ILookup<string, ComposePayload> declared, IEnumerable<ReferenceFile?> deployed)
    {
        if (use.HasMode || declared[use.Source].FirstOrDefault()?.SourceMode is not { } mode)
            return use;

        // Git keeps the bit for execution. The others depend on the checkout's umask, so the first deploy decides on them.
        var former = deployed.FirstOrDefault(file => file?.Name == use.File.Name);
        var isPrivate = !((UnixFileMode?)former?.Mode ?? mode).HasFlag(UnixFileMode.OtherRead);
        var isExecutable = mode.HasFlag(UnixFileMode.UserExecute);
        if (isPrivate && use.File.Uid == "0" && FindUser(service) is { } uid)
        {
            if (former is null)
            {
                problems.Warn($"{use.At}: only user {uid} in the containers of {service.Name} can read {use.Source}, because its file is "
                    + $"private. If another user needs it, write {{source: {use.Source}, mode: 0444}}");
            }

            return use with { File = use.File with { Uid = uid, Mode = isExecutable ? PrivateExecutable : Private } };
        }

        if (isPrivate && former is null)
        {
            problems.Warn($"{use.At}: every user in the containers of {service.Name} can read {use.Source}, although its file is private. "
                + $"If the program refuses that, as ssh does, write {{source: {use.Source}, mode: 0600, uid: \"NUMBER\"}}");
        }

        return isExecutable ? use with { File = use.File with { Mode = Executable } } : use;
    }

    /// <summary>Null for root, and for a name, whose number only the image knows.</summary>
    private static string? FindUser(ComposeService service)
    {
        var user = service.Container.User?.Split(':')[0];
        return uint.TryParse(user, NumberStyles.None, CultureInfo.InvariantCulture, out var uid) && uid > 0 ? user : null;
    }
}
