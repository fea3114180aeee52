namespace Orchestrator.Shared.Masking;

/// <summary>Chooses the variables' values that can be replaced in any text without harm to what the text says about other things.</summary>
public static class MaskedValuePlan
{
    /// <summary>A longer run of letters or digits is no word, version, date or address.</summary>
    private const int MaxOrdinaryLength = 15;

    /// <summary>A longer number hardly occurs in a text by chance, and may be a PIN.</summary>
    private const int MaxOrdinaryDigits = 7;

    private static readonly char[] WordSeparators = [' ', '\t', '"', '\''];

    /// <param name="names">The names of objects. Clients refer to objects by them, so a value that is part of one is shown.</param>
    public static List<KeyValuePair<string, string>> Choose(IEnumerable<KeyValuePair<string, string>> values, Lazy<string> names) =>
    [
        .. from pair in values.SelectMany(ListWithWords).SelectMany(ListSecretParts).Distinct()
           where pair.Value.Length >= ValueMask.MinLength && !names.Value.Contains(pair.Value, StringComparison.Ordinal)
           select pair,
    ];

    /// <summary>A command's text is split into words, so each word of a value can stand alone. The name of a flag is no secret.</summary>
    private static IEnumerable<KeyValuePair<string, string>> ListWithWords(KeyValuePair<string, string> variable)
    {
        yield return variable;
        var words = variable.Value.Split(WordSeparators, StringSplitOptions.RemoveEmptyEntries);
        foreach (var word in words.Length > 1 ? words : [])
        {
            if (!word.StartsWith('-'))
                yield return new(variable.Key, word);
            else if (word.Split('=', 2) is [_, { Length: > 0 } argument])
                yield return new(variable.Key, argument);
        }
    }

    /// <summary>A program may print the password of a URL by itself.</summary>
    private static IEnumerable<KeyValuePair<string, string>> ListSecretParts(KeyValuePair<string, string> variable)
    {
        if (!IsOrdinary(variable.Value) || SecretNames.IsSecret(variable.Key))
            yield return variable;
        if (Uri.TryCreate(variable.Value, UriKind.Absolute, out var url) && url.UserInfo.Split(':', 2) is [_, var password])
            yield return new(variable.Key, Uri.UnescapeDataString(password));
    }

    /// <summary>Such as <c>warning</c>, <c>Production</c>, <c>604800</c> and <c>2027-01-04</c>.</summary>
    private static bool IsOrdinary(string value) => value.Length <= MaxOrdinaryLength && (IsWord(value) || IsNumber(value));

    private static bool IsWord(string value) =>
        value.All(char.IsAsciiLetterUpper) || (char.IsAsciiLetter(value[0]) && value.Skip(1).All(char.IsAsciiLetterLower));

    private static bool IsNumber(string value) =>
        value.All(char.IsAsciiDigit) ? value.Length <= MaxOrdinaryDigits : value.All(c => char.IsAsciiDigit(c) || c is '.' or '-' or ':');
}
