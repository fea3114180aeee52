using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Shared.Model.Formats;

/// <summary>An event as one line, as <c>docker events</c> prints it after the time.</summary>
public static class EventText
{
    public static string Describe(EventMessage message)
    {
        var attributes = string.Join(
            ", ", message.Actor.Attributes.OrderBy(one => one.Key, StringComparer.Ordinal).Select(one => $"{one.Key}={one.Value}"));
        return ControlCharacters.Escape(
            $"{message.Type} {message.Action} {message.Actor.Id}{(attributes.Length > 0 ? $" ({attributes})" : "")}");
    }
}
