using System.Text;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.State.Masking;

/// <summary>Masks a command for the audit trail, which viewers read and whose copy leaves the host.</summary>
internal static class CommandMask
{
    /// <summary>Hides stored values, the content of secrets, and the values of variables that are named like secrets.</summary>
    /// <param name="state">Null on a worker.</param>
    /// <param name="env">The variables of the call and of its container, as <c>NAME=VALUE</c>.</param>
    internal static string Describe(IReadOnlyList<string> words, ValueMask stored, ClusterState? state, IEnumerable<string> env)
    {
        // A pass over all services and secrets: a command may have the password of any of them, and only a client's call asks.
        var text = string.Join(' ', words);
        var ofServices = state?.Services.Values.SelectMany(service => service.Spec.TaskTemplate.ContainerSpec?.Env ?? []) ?? [];
        var variables = env.Concat(ofServices).SelectMany(variable => EnvironmentList.ByName([variable]))
            .Where(variable => text.Contains(variable.Value, StringComparison.Ordinal) && SecretNames.IsSecret(variable.Key));
        return CommandText.Describe(words, stored.With(variables.Concat(FindSecrets(state, Encoding.UTF8.GetBytes(text)))));
    }

    /// <summary>A rollback can bring a former version back, so those count too.</summary>
    private static IEnumerable<Secret> ListSecrets(ClusterState state) =>
        state.Secrets.Values.Concat(state.RetiredPayloads.Values.Select(retired => retired.Payload).OfType<Secret>());

    /// <summary>A secret's file often ends with a line feed, which a shell drops.</summary>
    private static IEnumerable<KeyValuePair<string, string>> FindSecrets(ClusterState? state, byte[] text) =>
        from secret in state is null ? [] : ListSecrets(state)
        where secret.Spec.Data is { } data && text.AsSpan().IndexOf(data.AsSpan().Trim(" \t\r\n"u8)) >= 0
        select KeyValuePair.Create(secret.Spec.Name, Encoding.UTF8.GetString(secret.Spec.Data!).Trim());
}
