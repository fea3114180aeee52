using System.CommandLine;
using System.Globalization;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Services;

/// <summary>
/// <c>--secret</c> and <c>--config</c>, on update with <c>-add</c> and <c>-rm</c>: a name, or
/// <c>source=…,target=…,uid=…,gid=…,mode=0400</c>.
/// </summary>
internal sealed class PayloadFlags
{
    private const uint ReadableByAll = 0x124; // 0444

    private readonly Option<string[]> secret;
    private readonly Option<string[]> config;
    private readonly Option<string[]>? secretRm;
    private readonly Option<string[]>? configRm;

    private PayloadFlags(string add, bool removal)
    {
        secret = Flags.List("--secret" + add,
            add.Length == 0 ? "Specify secrets to expose to the service" : "Add or update a secret on a service", "secret");
        config = Flags.List("--config" + add,
            add.Length == 0 ? "Specify configurations to expose to the service" : "Add or update a config file on a service", "config");
        if (!removal)
            return;
        secretRm = Flags.List("--secret-rm", "Remove a secret", "list");
        configRm = Flags.List("--config-rm", "Remove a configuration file", "list");
    }

    internal static PayloadFlags ForCreate() => new("", removal: false);

    internal static PayloadFlags ForUpdate() => new("-add", removal: true);

    internal IEnumerable<Option> All => ((IEnumerable<Option?>)[secret, config, secretRm, configRm]).OfType<Option>();

    /// <summary>Removes before it adds, so that one update can move a secret to another target.</summary>
    internal ServiceSpec Apply(Invocation call, ServiceSpec spec)
    {
        var container = spec.TaskTemplate.ContainerSpec ?? new ContainerSpec();
        var secrets = container.Secrets.Where(s => !IsRemoved(call, secretRm, s.SecretName, s.SecretId));
        var configs = container.Configs.Where(c => !IsRemoved(call, configRm, c.ConfigName, c.ConfigId));
        return spec with
        {
            TaskTemplate = spec.TaskTemplate with
            {
                ContainerSpec = container with
                {
                    Secrets = [.. secrets, .. (call.Get(secret) ?? []).Select(t => Parse(t, secret.Name))
                        .Select(r => new SecretReference { SecretName = r.Source, File = r.File })],
                    Configs = [.. configs, .. (call.Get(config) ?? []).Select(t => Parse(t, config.Name))
                        .Select(r => new ConfigReference { ConfigName = r.Source, File = r.File })],
                },
            },
        };
    }

    internal static (string Source, ReferenceFile File) Parse(string text, string flag)
    {
        if (text.Length > 0 && !text.Contains('=') && !text.Contains(','))
            return (text, new ReferenceFile { Name = text, Mode = ReadableByAll });
        var fields = new FlagFields(flag, text);
        var source = fields.Required("source", "src");
        var (target, mode) = (fields.Get("target"), fields.Get("mode"));
        var file = new ReferenceFile
        {
            Name = target is { Length: > 0 } ? target : source, Uid = Id("uid"), Gid = Id("gid"),
            Mode = mode is null ? ReadableByAll : Mode(mode) ?? 0,
        };
        if (mode is not null && Mode(mode) is null)
            fields.Fail($"'{mode}' is not a file mode: write it in octal, as in mode=0400");
        fields.Check();
        return (source, file);

        string Id(string key) => (fields.Get(key) is { } id && !uint.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out _)
            ? fields.Fail($"'{id}' is not a number, as {key} must be")
            : fields.Get(key)) ?? "0";
    }

    /// <summary>Reads a number as Go does: octal after 0 or 0o, else decimal.</summary>
    private static uint? Mode(string text)
    {
        var octal = text.StartsWith("0o", StringComparison.Ordinal) ? text[2..] : text is ['0', ..] ? text : null;
        if (octal is null)
            return uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
        return octal.Length is > 0 and <= 6 && octal.All(c => c is >= '0' and <= '7') ? Convert.ToUInt32(octal, 8) : null;
    }

    /// <summary>Whether the flag names it, or its id, as <c>ls --quiet</c> prints it.</summary>
    private static bool IsRemoved(Invocation call, Option<string[]>? option, string name, string id) =>
        option is not null && call.Get(option) is { } removed && (removed.Contains(name) || (id.Length > 0 && removed.Contains(id)));
}
