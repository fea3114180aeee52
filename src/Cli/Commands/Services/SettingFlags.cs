using System.CommandLine;
using Orchestrator.Cli.Compose.Parsing;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Cli.Commands.Services;

/// <summary>One flag for each key of a service's setting: <c>canary.max_errors</c> is <c>--canary-max-errors</c>.</summary>
internal sealed class SettingFlags<T>
    where T : class
{
    private const string None = "none";

    private readonly ServiceSetting<T> table;
    private readonly SettingKey<T>[] keys;
    private readonly Option<string?>[] options;
    private readonly string? off;
    private readonly Option<bool>? offSwitch;

    /// <param name="off">The value of the first flag that removes the whole setting, also in favour of labels.</param>
    /// <param name="offSwitch">A flag that removes it.</param>
    internal SettingFlags(ServiceSetting<T> table, string? off = null, Option<bool>? offSwitch = null)
    {
        (this.table, this.off, this.offSwitch) = (table, off, offSwitch);
        keys = [.. table.Keys.Skip(1).Where(key => table.Find(key.Name) is not null)];
        options = Array.ConvertAll(keys, key =>
        {
            var removal = key.IsRemovable ? $" ({None} removes it)"
                : off is not null && key == keys[0] ? $" ({off} = no {table.Name})"
                : "";
            var help = char.ToUpperInvariant(key.Help![0]) + key.Help[1..].Replace('`', '"').TrimEnd('.') + removal;
            return Flags.Text($"--{key.Flag}", help, key.Syntax.Placeholder);
        });
    }

    internal IEnumerable<Option> All => offSwitch is null ? options : [.. options, offSwitch];

    /// <summary>An extension without the setting removes the old one; none at all would keep it.</summary>
    internal ServiceSpec Apply(Invocation call, ServiceSpec spec)
    {
        Option? remover = offSwitch is not null && call.Get(offSwitch) ? offSwitch
            : off is not null && call.Get(options[0]) == off ? options[0]
            : null;
        var given = Array.Find(options, option => option != remover && call.Has(option));
        if (remover is null && given is null)
            return spec;
        if (remover is not null && given is not null)
            throw new CommandException($"{remover.Name}{(off is null ? "" : " " + off)} conflicts with {given.Name}");
        var (old, labelled) = (table.Own(spec), table.Parse(spec.Labels));
        var value = remover is null ? Read(call, old, isComplete: (old ?? labelled) is not null) : null;
        if (labelled is not null && !table.AreEqual(labelled, value) && (old is null || off is null))
            throw new CommandException($"the service has its {table.Name} setting from the labels {table.Prefix}*: change or remove them");
        return table.WithOwn(spec, value);
    }

    private T Read(Invocation call, T? old, bool isComplete)
    {
        var (value, problems) = (old ?? table.Blank, new List<string>());
        for (var i = 0; i < keys.Length; i++)
        {
            var (key, text) = (keys[i], call.Get(options[i]));
            if (text == None && key.IsRemovable)
                value = key.Remove!(value);
            else if (text is not null && table.Set(value, key.Name, SettingParser.Normalize(key.Syntax.Shape, text)) is { } next)
                value = next;
            else if (text is not null)
                problems.Add(key.Syntax.Describe(options[i].Name, text));
            else if (key.IsRequired && !isComplete)
                problems.Add($"{table.Noun} needs {options[i].Name}");
        }

        return problems.Count == 0 ? value : throw new CommandException(string.Join("; ", problems));
    }
}
