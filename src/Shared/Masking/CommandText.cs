using System.Text;
using System.Text.RegularExpressions;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Masking;

/// <summary>Writes a client's command for other readers: as one bounded line that a shell would take, and without passwords.</summary>
public static partial class CommandText
{
    public const int MaxLength = 1000;

    /// <summary>Each word is masked as a whole before the cut, because a mask does not find the first half of a value.</summary>
    public static string Describe(IReadOnlyList<string> words, ValueMask mask)
    {
        var text = new StringBuilder();
        for (var at = 0; at < words.Count && text.Length <= MaxLength; at++)
        {
            var shown = HideWord(mask.Hide(words[at]), at > 0 ? words[at - 1] : null);
            text.Append(at > 0 ? " " : "").Append(ShellQuoting.Quote(Cut(shown, MaxLength)));
        }

        return Cut(text.ToString(), MaxLength);
    }

    /// <summary>Never cuts a surrogate pair, whose half is not valid in JSON.</summary>
    public static string Cut(string text, int length) =>
        text.Length <= length ? text : string.Concat(text.AsSpan(0, char.IsHighSurrogate(text[length - 1]) ? length - 1 : length), "...");

    /// <summary>The value of a setting that is one argument runs to its end. In a script, further words follow it.</summary>
    private static string HideWord(string word, string? previous)
    {
        var followsSecretFlag = previous is not null && LongFlag().IsMatch(previous) && IsSecret(previous) && !word.StartsWith('-');
        if (followsSecretFlag)
            return Confidential.Hidden;
        var isScript = previous is null or ['-', not '-', .., 'c'] or "-c";
        var isSecretSetting = SettingName().Match(word) is { Success: true, Index: 0, Value: [.., '='] } setting
            && IsSecret(setting.Groups["name"].Value) && SettingValue().IsMatch(word, setting.Length);
        return isSecretSetting && !isScript ? word[..(word.IndexOf('=') + 1)] + Confidential.Hidden : HidePasswords(word);
    }

    /// <summary>
    /// The record exists to show the command, so only a name that ends in a secret's word counts: not <c>--password-stdin</c>, and not a
    /// column <c>key</c>.
    /// </summary>
    private static bool IsSecret(string name) =>
        name is not ("key" or "keys") && SecretNames.IsSecret(name) && SecretNames.IsSecret(name.Split('-')[^1]);

    /// <summary>Hides the passwords that the cluster does not store, where the text says that they are passwords.</summary>
    private static string HidePasswords(string word)
    {
        word = UrlPassword().Replace(word, $"${{user}}{Confidential.Hidden}@");
        var (shown, copied) = (new StringBuilder(), 0);
        for (var setting = SettingName().Match(word); setting.Success; setting = setting.NextMatch())
        {
            var isSecret = setting.Index >= copied && IsSecret(setting.Groups["name"].Value);
            if (isSecret && SettingValue().Match(word, setting.Index + setting.Length) is { Success: true } value)
            {
                shown.Append(word, copied, value.Index - copied).Append(Confidential.Hidden);
                copied = value.Index + value.Length;
            }
        }

        return shown.Append(word, copied, word.Length - copied).ToString();
    }

    [GeneratedRegex(@"^--(?!no-)[\w-]{1,64}\z", RegexOptions.CultureInvariant)]
    private static partial Regex LongFlag();

    /// <summary>A password may contain <c>@</c> and <c>/</c>, so the last <c>@</c> ends it. A port and a reference stay.</summary>
    [GeneratedRegex(@"(?<user>://[^\s/:]{0,256}:)(?!\d{1,5}/|\$\{\w{1,256}\}@)\S{1,512}@", RegexOptions.CultureInvariant)]
    private static partial Regex UrlPassword();

    /// <summary><c>NAME=</c>, a flag inside a script, and SQL's <c>PASSWORD '</c>.</summary>
    [GeneratedRegex(
        @"(?<![\w-])((?<name>[\w-]{1,64})=|(?<name>--(?!no-)[\w-]{1,64}) +(?![ -])|(?<name>password) +(?='))",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex SettingName();

    /// <summary><c>${NAME}</c> and <c>$(cat FILE)</c> only refer to a value.</summary>
    [GeneratedRegex(
        """\G(?!["']?\$[{(])("[^"]*"|'[^']*'|[^\s&;"']+)""", RegexOptions.ExplicitCapture)]
    private static partial Regex SettingValue();
}
