using System.Buffers.Text;
using System.Globalization;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Manager.State.RouteCertificates;

/// <summary>Reads the secrets that the settings of the ACME authority name. No message repeats their content.</summary>
internal static class AcmeLogins
{
    /// <summary>The time that a provider's name servers get to serve a new record.</summary>
    internal const string PropagationVariable = "PROPAGATION_SECONDS";

    internal const int DefaultPropagationSeconds = 30;
    internal const int MaxPropagationSeconds = 3_600;

    /// <summary>lexicon runs as root, and other variables could make Python run any code.</summary>
    /// <exception cref="InvalidDataException">A line is invalid.</exception>
    internal static Dictionary<string, string> ReadProviderVariables(byte[]? secret, out TimeSpan propagation)
    {
        var variables = VariableLines.Read(
            InputFile.Text(secret ?? []),
            name => name == PropagationVariable || (name.StartsWith("LEXICON_", StringComparison.Ordinal) && name.All(IsNameCharacter))
                ? null
                : $"sets a variable that is not accepted: use lexicon's, such as LEXICON_CLOUDFLARE_AUTH_TOKEN, and {PropagationVariable}",
            (line, problem) => new InvalidDataException($"line {line} of the secret with the DNS provider's login {problem}"));
        var seconds = DefaultPropagationSeconds;
        if (variables.Remove(PropagationVariable, out var text)
            && !(int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out seconds) && seconds <= MaxPropagationSeconds))
            throw new InvalidDataException($"{PropagationVariable} must be a number from 0 to {MaxPropagationSeconds}");
        propagation = TimeSpan.FromSeconds(seconds);
        return variables;

        static bool IsNameCharacter(char c) => char.IsAsciiLetterOrDigit(c) || c == '_';
    }

    /// <summary>Some authorities print the key in plain base64.</summary>
    /// <exception cref="InvalidDataException">The secret is no key.</exception>
    internal static byte[] ReadBindingKey(byte[]? secret) =>
        InputFile.Text(secret ?? []).Trim().TrimEnd('=').Replace('+', '-').Replace('/', '_') is { Length: > 0 } text
            && Base64Url.IsValid(text)
            ? Base64Url.DecodeFromChars(text)
            : throw new InvalidDataException("the secret of the external account binding must hold the authority's HMAC key, in base64url");
}
